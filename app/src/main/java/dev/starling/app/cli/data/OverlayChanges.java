package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AckOptions;
import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.JsonArgument;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedEntry;
import dev.starling.core.api.SharedKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.server.json.JsonValueWriter;
import dev.starling.server.json.PathId;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/** HTTP requests that change the overlay. */
final class OverlayChanges {
  private static final String OVERLAY = "/api/v1/overlay/";

  private OverlayChanges() {}

  static void put(
      AppCommand command,
      ClientOptions client,
      AckOptions ack,
      String kind,
      String id,
      JsonArgument value)
      throws NotReachableException, ApiException {
    ack.send(client, "PUT", path(kind, id), json(command, value));
  }

  /** Writes a value under its original id. */
  static void write(ClientOptions client, OverlayKey key, Value.Dictionary value)
      throws NotReachableException, ApiException {
    SharedKey place = SharedKey.of(key);
    SharedEntry entry = place == null ? null : SharedEntry.of(value);
    if (place != null && entry != null) {
      String ttl = entry.ttlMillis() == 0 ? "" : "?ttlMs=" + entry.ttlMillis();
      byte[] json = JsonValueWriter.write(entry.value()).getBytes(StandardCharsets.UTF_8);
      client
          .client()
          .send("PUT", path(place) + ttl, place.kind() == SharedKind.SET ? new byte[0] : json);
      return;
    }
    if (key.kind() == OverlayKind.WAYPOINT) {
      ByteArrayOutputStream json = new ByteArrayOutputStream();
      try (JsonGenerator out = JsonValueWriter.generator(json)) {
        JsonValueWriter.writeWithId(key.id(), value, out);
      }
      client.client().send("POST", OVERLAY + "waypoints", json.toByteArray());
      return;
    }
    String kind = key.kind() == OverlayKind.ENTITY ? "entities" : "annotations";
    byte[] json = JsonValueWriter.write(value).getBytes(StandardCharsets.UTF_8);
    client.client().send("PUT", path(kind, key.id()), json);
  }

  /** Returns the keys of all entries of a map or set. */
  static Set<OverlayKey> entries(ClientOptions client, SharedKind kind, String name)
      throws NotReachableException, ApiException {
    Set<OverlayKey> keys = new HashSet<>();
    JsonNode entries = client.client().get(SharedCommand.path(plural(kind), name));
    entries.forEachEntry((key, value) -> keys.add(new SharedKey(kind, name, key).toOverlayKey()));
    if (entries.isArray()) {
      entries.forEach(
          element -> keys.add(new SharedKey(kind, name, element.asString("")).toOverlayKey()));
    }
    return keys;
  }

  private static String path(SharedKey place) {
    return SharedCommand.path(plural(place.kind()), place.collection(), place.key());
  }

  private static String plural(SharedKind kind) {
    return kind.name().toLowerCase(Locale.ROOT) + "s";
  }

  static JsonNode add(AppCommand command, ClientOptions client, AckOptions ack, JsonArgument value)
      throws NotReachableException, ApiException {
    return ack.send(client, "POST", OVERLAY + "waypoints", json(command, value));
  }

  static void remove(ClientOptions client, AckOptions ack, String kind, String id)
      throws NotReachableException, ApiException {
    ack.send(client, "DELETE", path(kind, id), new byte[0]);
  }

  /** Returns the value as JSON, or throws a usage error. */
  static byte[] json(AppCommand command, JsonArgument value) {
    try {
      return value.read();
    } catch (IllegalArgumentException e) {
      throw command.usageError(e);
    }
  }

  private static String path(String kind, String id) {
    return OVERLAY + kind + "/" + PathId.encode(id);
  }
}
