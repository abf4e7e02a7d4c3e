package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AckOptions;
import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.JsonArgument;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.server.json.JsonValueWriter;
import dev.starling.server.json.PathId;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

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

  /**
   * Writes a value under its original id.
   *
   * @param overwrite if false, a node that has the key answers 412
   */
  static void write(ClientOptions client, OverlayKey key, Value.Dictionary value, boolean overwrite)
      throws NotReachableException, ApiException {
    SharedKey place = SharedKey.of(key);
    SharedEntry entry = place == null ? null : SharedEntry.of(value);
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    if (entry != null && entry.ttlMillis() != 0) {
      query.add("ttlMs=" + entry.ttlMillis());
    }
    if (!overwrite) {
      query.add("keepLocal=true");
    }
    if (place != null && entry != null) {
      client.client().send("PUT", path(place) + query, body(key, value));
    } else if (key.kind() == OverlayKind.WAYPOINT) {
      client.client().send("POST", OVERLAY + "waypoints" + query, body(key, value));
    } else {
      String kind = key.kind() == OverlayKind.ENTITY ? "entities" : "annotations";
      client.client().send("PUT", path(kind, key.id()) + query, body(key, value));
    }
  }

  /** Returns a stored value as the API takes and shows it. An element of a set has no body. */
  static byte[] body(OverlayKey key, Value.Dictionary value) {
    SharedKey place = SharedKey.of(key);
    SharedEntry entry = place == null ? null : SharedEntry.of(value);
    if (place != null && entry != null && place.kind() == SharedKind.SET) {
      return new byte[0];
    }
    if (entry == null && key.kind() == OverlayKind.WAYPOINT) {
      ByteArrayOutputStream json = new ByteArrayOutputStream();
      try (JsonGenerator out = JsonValueWriter.generator(json)) {
        JsonValueWriter.writeWithId(key.id(), value, out);
      }
      return json.toByteArray();
    }
    return JsonValueWriter.write(entry == null ? value : entry.value())
        .getBytes(StandardCharsets.UTF_8);
  }

  /** Returns all entries of a map, or the elements of a set with missing values. */
  static Map<OverlayKey, JsonNode> entries(ClientOptions client, SharedKind kind, String name)
      throws NotReachableException, ApiException {
    Map<OverlayKey, JsonNode> values = new HashMap<>();
    JsonNode entries = client.client().get(SharedCommand.path(plural(kind), name));
    entries.forEachEntry(
        (key, value) -> values.put(new SharedKey(kind, name, key).toOverlayKey(), value));
    if (entries.isArray()) {
      for (JsonNode element : entries) {
        values.put(
            new SharedKey(kind, name, element.asString("")).toOverlayKey(),
            MissingNode.getInstance());
      }
    }
    return values;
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
