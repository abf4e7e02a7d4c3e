package dev.starling.app.cli;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedEntry;
import dev.starling.core.api.SharedKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.server.json.JsonValueReader;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The content of a backup, which {@code GET /api/v1/backup} has written.
 *
 * @param node the node that wrote it
 * @param values all entries but counters
 * @param counters the values of all counters
 */
record BackupFile(
    String node, Map<OverlayKey, Value.Dictionary> values, Map<String, Long> counters) {
  private static final JsonValueReader READER = JsonValueReader.ofMessages();
  private static final Value ENTRIES = Value.of("entries");
  private static final Value TTL = Value.of("ttlMs");

  int size() {
    return values.size() + counters.size();
  }

  /**
   * Reads a backup.
   *
   * @throws IOException if the file cannot be read, is no backup, or is incomplete
   */
  static BackupFile read(Path file) throws IOException {
    try (BufferedReader in = Files.newBufferedReader(file)) {
      String heading = in.readLine();
      if (heading == null || !heading.contains("\"backup\":1")) {
        throw new IOException(file + " is no backup of this release");
      }
      BackupFile backup =
          new BackupFile(
              parse(heading).get("node").as(String.class),
              new LinkedHashMap<>(),
              new LinkedHashMap<>());
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        Value.Dictionary entry = parse(line);
        if (entry.entries().get(ENTRIES) instanceof Value.Int total) {
          if (total.value().intValueExact() != backup.size()) {
            break;
          }
          return backup;
        }
        backup.add(entry);
      }
      throw new IOException(file + " is incomplete; it was not written to its end");
    } catch (RuntimeException e) {
      throw new IOException(file + " is damaged: " + e.getMessage(), e);
    }
  }

  private static Value.Dictionary parse(String line) {
    return READER.readMap(line.getBytes(StandardCharsets.UTF_8));
  }

  private void add(Value.Dictionary entry) {
    String kind = entry.text("kind").toUpperCase(Locale.ROOT);
    if (kind.equals(SharedKind.COUNTER.name())) {
      counters.put(entry.text("name"), entry.integer("value"));
    } else if (kind.equals(SharedKind.MAP.name()) || kind.equals(SharedKind.SET.name())) {
      SharedKey key =
          new SharedKey(SharedKind.valueOf(kind), entry.text("name"), entry.text("key"));
      long ttlMillis = entry.entries().containsKey(TTL) ? entry.integer("ttlMs") : 0;
      values.put(key.toOverlayKey(), new SharedEntry(entry.get("value"), ttlMillis).toStored());
    } else {
      values.put(
          new OverlayKey(OverlayKind.valueOf(kind), entry.text("id")),
          (Value.Dictionary) entry.get("value"));
    }
  }
}
