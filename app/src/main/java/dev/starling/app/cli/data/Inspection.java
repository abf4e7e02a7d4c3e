package dev.starling.app.cli.data;

import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.text.ProgressLine;
import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.app.client.Pages;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.server.backup.BackupException;
import dev.starling.server.internal.BackupReader;
import dev.starling.server.internal.SavedValues;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Takes the inventory of a backup or a node, one entry at a time. A node sends its data as a
 * backup, which each release can do.
 */
final class Inspection implements BackupReader.Content, SavedValues {
  private final Inventory inventory = new Inventory();
  private final ProgressLine progress;
  private String node = "";
  private long atMillis;
  private int format;

  Inspection(ProgressLine progress) {
    this.progress = progress;
  }

  /**
   * Reads a backup to its end.
   *
   * @throws BackupException if it is damaged
   */
  void readBackup(InputStream in) throws IOException {
    BackupReader backup = new BackupReader(in);
    node = backup.node();
    format = backup.format();
    backup.read(this);
  }

  void readNode(ClientOptions client) throws NotReachableException, ApiException {
    ApiClient api = client.client();
    try {
      api.read(
          "/api/v1/backup?incomplete=true",
          body -> {
            try {
              readBackup(body);
            } catch (BackupException e) {
              throw new ApiException("the response of " + client.url() + " " + e.getMessage());
            }
          });
    } catch (ApiException e) {
      if (e.status() != HttpURLConnection.HTTP_FORBIDDEN) {
        throw e;
      }
      readList(api);
    }
  }

  /** A restricted leaf makes no backup. Its list lacks times to live and unsent writes. */
  private void readList(ApiClient api) throws NotReachableException, ApiException {
    node = api.get("/api/v1/node").path("name").asString("");
    Pages.read(
        api,
        "/api/v1/entries",
        page -> {
          page.path("entries").forEach(this::listed);
          return true;
        });
  }

  private void listed(JsonNode entry) {
    String kind = entry.path("kind").asString("").toUpperCase(Locale.ROOT);
    String name = entry.path("name").asString("");
    Value value = valueOf(entry.path("value"));
    if (entry.has("key")) {
      OverlayKey key =
          Inventory.key(SharedKind.valueOf(kind), name, entry.path("key").asString(""));
      saved(key, new SharedEntry(value, 0).toStored(), 0, false);
    } else if (value instanceof Value.Dictionary fields) {
      saved(
          new OverlayKey(OverlayKind.valueOf(kind), entry.path("id").asString("")),
          fields,
          0,
          false);
    } else {
      inventory.addCounter(name, entry.path("value").asLong(0));
    }
  }

  /** Returns a value of the same size in memory, or nearly so. */
  private static Value valueOf(JsonNode json) {
    if (json.isObject()) {
      Map<String, Value> fields = new HashMap<>();
      json.forEachEntry((name, field) -> fields.put(name, valueOf(field)));
      return Value.map(fields);
    } else if (json.isArray()) {
      return Value.list(json.valueStream().map(Inspection::valueOf).toArray(Value[]::new));
    } else if (json.isString()) {
      return Value.of(json.asString());
    }
    return json.isNumber() ? Value.of(0) : Value.TRUE;
  }

  @Override
  public void madeAt(long epochMillis) {
    atMillis = epochMillis;
  }

  @Override
  public void saved(OverlayKey key, Value.Dictionary value, long writtenMillis, boolean hidden) {
    inventory.add(key, value, !hidden);
    progress.report(() -> "reading: " + SharedCommand.entries(inventory.entries()));
  }

  @Override
  public void counter(String name, long value) {
    if (format == 1) {
      inventory.addCounter(name, value);
    } else {
      inventory.addCounter();
    }
  }

  Inventory inventory() {
    return inventory;
  }

  /** Returns the name of the node; empty if the backup does not tell it. */
  String node() {
    return node;
  }

  /** Returns when the backup was made; 0 if it does not tell. */
  long atMillis() {
    return atMillis;
  }

  int format() {
    return format;
  }

  boolean hasChecksum() {
    return format > 1;
  }
}
