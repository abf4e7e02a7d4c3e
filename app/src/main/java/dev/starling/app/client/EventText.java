package dev.starling.app.client;

import dev.starling.server.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Describes events in one line of text. */
public final class EventText {
  private static final int MAX_VALUE_CHARS = 100;

  private EventText() {}

  /** Describes an event that a node has sent. */
  public static String of(JsonNode event) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> field : event.properties()) {
      JsonNode value = field.getValue();
      fields.put(
          field.getKey(), value.isNull() ? null : value.isString() ? value.asString() : value);
    }
    return of(fields);
  }

  /**
   * Describes an event.
   *
   * @param event the fields, as from {@link dev.starling.server.json.EventJson}
   */
  public static String of(Map<String, @Nullable Object> event) {
    String peer = text(event, "peer");
    return switch (text(event, "type")) {
      case "node_up" -> peer + " is up (" + text(event, "kind") + ")";
      case "node_down" -> peer + " is down: " + text(event, "reason").replace('_', ' ');
      case "node_forgotten" -> peer + " is forgotten";
      case "status_change", "role_changed" -> peer + " is " + text(event, "to") + was(event);
      case "discovery_failed" ->
          text(event, "strategy")
              + (peer.isEmpty() ? "" : ", " + peer)
              + ": "
              + text(event, "detail");
      case "connection_refused" -> "refused " + peer + ": " + text(event, "detail");
      case "entity_updated", "waypoint_added", "annotation_updated" -> thing(event) + now(event);
      case "entity_removed", "waypoint_removed", "annotation_removed" ->
          thing(event) + " is removed";
      case "map_updated", "set_added", "counter_updated" -> entry(event) + now(event);
      case "map_removed", "set_removed", "counter_removed" -> entry(event) + " is removed";
      case "link_changed" -> "the link to " + peer + " is " + text(event, "to") + was(event);
      case "message_received" -> {
        String priority = text(event, "priority");
        yield text(event, "from")
            + " sent "
            + json(event.get("body"))
            + (priority.isEmpty() ? "" : " (" + priority + ")");
      }
      case "message_outcome" -> {
        String reason = text(event, "reason").replace('_', ' ');
        yield "the message %s to %s is %s%s"
            .formatted(
                text(event, "id"),
                peer,
                text(event, "outcome"),
                reason.isEmpty() ? "" : ": " + reason);
      }
      case "commander_changed" ->
          text(event, "to").isEmpty()
              ? "there is no commander" + was(event)
              : text(event, "to") + " commands, term " + event.get("term") + was(event);
      case "commander_conflict" ->
          peer + " is commander, too; " + text(event, "kept") + " remains commander";
      case "reset" -> "events are missing, because the node keeps only the latest";
      default -> fields(event);
    };
  }

  public static String type(JsonNode event) {
    return event.path("type").asString("");
  }

  /** Returns the text in a field; empty if there is none. */
  private static String text(Map<String, @Nullable Object> event, String field) {
    return event.get(field) instanceof String text ? text : "";
  }

  private static String was(Map<String, @Nullable Object> event) {
    String from = text(event, "from");
    return from.isEmpty() ? "" : ", was " + from;
  }

  /** Returns the start of the type, which says what has changed. */
  private static String kind(Map<String, @Nullable Object> event) {
    String type = text(event, "type");
    return type.substring(0, type.indexOf('_'));
  }

  private static String thing(Map<String, @Nullable Object> event) {
    return kind(event) + " " + text(event, "id");
  }

  private static String entry(Map<String, @Nullable Object> event) {
    return kind(event) + " " + text(event, "name") + ", " + text(event, "key");
  }

  private static String now(Map<String, @Nullable Object> event) {
    return (event.get("before") == null ? " is new: " : " is now ") + json(event.get("value"));
  }

  private static String json(@Nullable Object value) {
    String json = value instanceof JsonNode ? value.toString() : Json.text(value);
    return json.length() <= MAX_VALUE_CHARS ? json : json.substring(0, MAX_VALUE_CHARS) + "…";
  }

  /** Lists the fields of an unknown event type, which a newer node may send. */
  private static String fields(Map<String, @Nullable Object> event) {
    StringBuilder text = new StringBuilder();
    event.forEach((name, value) -> {
      if (!name.equals("at") && !name.equals("type")) {
        text.append(text.isEmpty() ? "" : " ").append(name).append('=').append(value);
      }
    });
    return text.toString();
  }
}
