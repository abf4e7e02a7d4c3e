package dev.starling.app.top.model;

import dev.starling.app.client.EventText;
import dev.starling.app.client.LinkLoad;
import dev.starling.app.top.screen.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Converts responses of a node to the model. Removes control characters from all text, and ignores
 * invalid values.
 */
public final class ModelReader {
  private static final int MAX_TEXT = 200;

  /** Smaller numbers are not milliseconds since the epoch, but may come from a monotonic clock. */
  private static final long MIN_EPOCH_MILLIS = 1_000_000_000_000L;

  /** Maximum accepted time by which a writer's clock is ahead of the local clock. */
  private static final long LEEWAY_MILLIS = 60_000;

  /** The dashboard writes a move within this time. A later write with its note is a report. */
  private static final long MOVE_MILLIS = 15_000;

  private ModelReader() {}

  /** Converts the responses of the routes with these names. */
  public static NodeStatusReport report(
      JsonNode node, JsonNode nodes, JsonNode topology, JsonNode links, JsonNode voters) {
    // Current time of the node's clock, which also produced the other timestamps.
    long now = node.path("startedAt").asLong(0) + node.path("uptimeMs").asLong(0);
    Map<String, String> roles = new HashMap<>();
    for (JsonNode member : topology.path("nodes")) {
      roles.put(text(member, "node"), text(member, "role"));
    }
    List<MemberRow> members = new ArrayList<>();
    members.add(here(node));
    for (JsonNode other : nodes) {
      members.add(member(other, roles, now));
    }
    List<LinkRow> read = new ArrayList<>();
    for (JsonNode link : links) {
      read.add(link(link));
    }
    return new NodeStatusReport(members, command(topology, voters), read);
  }

  private static MemberRow here(JsonNode node) {
    return new MemberRow(
        text(node, "name"),
        kind(node),
        MemberRow.HERE,
        optional(node, "role"),
        null,
        null,
        null,
        List.of(),
        0,
        null,
        null,
        process(node),
        false);
  }

  private static @Nullable ProcessRow process(JsonNode node) {
    JsonNode process = node.path("process");
    return process.isObject()
        ? new ProcessRow(
            node.hasNonNull("commit") ? text(node, "commit") : text(process, "version"),
            process.path("uptimeMs").asLong(0),
            process.path("heapUsed").asLong(0),
            number(process, "cpu"))
        : null;
  }

  private static MemberRow member(JsonNode node, Map<String, String> roles, long now) {
    List<Double> rtts = new ArrayList<>();
    node.path("rttHistoryMs").forEach(rtt -> rtts.add(rtt.asDouble(0)));
    String name = text(node, "node");
    String role = optional(node, "role");
    JsonNode seen = node.path("lastSeenMs");
    return new MemberRow(
        name,
        kind(node),
        text(node, "status"),
        role == null ? roles.get(name) : role,
        number(node, "lastRttMs"),
        number(node, "p50RttMs"),
        number(node, "p99RttMs"),
        List.copyOf(rtts),
        node.path("loss").asDouble(0),
        seen.isNumber() && seen.asLong() > 0 ? Math.max(0, now - seen.asLong()) : null,
        optional(node, "via"),
        process(node),
        !node.path("problems").isEmpty());
  }

  private static LinkRow link(JsonNode link) {
    return new LinkRow(
        text(link, "node"),
        text(link, "quality"),
        number(link, "rttMs"),
        link.path("loss").asDouble(0),
        optional(link, "via"),
        link.path("sent").asLong(0),
        link.path("dropped").asLong(0),
        link.path("queued").asLong(0),
        LinkLoad.of(link));
  }

  private static CommanderInfo command(JsonNode topology, JsonNode voters) {
    JsonNode quorum = topology.path("quorum");
    JsonNode term = topology.path("term");
    return new CommanderInfo(
        optional(topology, "commander"),
        term.isNull() || term.isMissingNode() ? null : term.asLong(0),
        optional(topology, "token"),
        optional(voters, "leader"),
        quorum.path("size").asInt(0),
        quorum.path("have").asInt(0),
        quorum.path("met").asBoolean(false),
        quorum.path("safe").asBoolean(true),
        voters
            .path("seats")
            .valueStream()
            .filter(seat -> text(seat, "state").equals("missing"))
            .map(seat -> text(seat, "node"))
            .toList());
  }

  /** Returns the milliseconds since each write, from {@code /entries} and {@code /node}. */
  public static Map<String, Long> ages(JsonNode entries, JsonNode node) {
    long now = node.path("startedAt").asLong(0) + node.path("uptimeMs").asLong(0);
    Map<String, Long> ages = new HashMap<>();
    for (JsonNode entry : entries.path("entries")) {
      ages.put(
          entry.path("id").asString(""), Math.max(0, now - entry.path("writtenAt").asLong(now)));
    }
    return ages;
  }

  /** Converts the response of {@code /overlay}, with the {@link #ages} of entities. */
  public static List<Place> places(JsonNode overlay, long nowMillis, Map<String, Long> ages) {
    List<Place> places = new ArrayList<>();
    overlay
        .path("entities")
        .properties()
        .forEach(e ->
            places.add(
                place(
                    Place.Kind.ENTITY,
                    e.getKey(),
                    e.getValue(),
                    nowMillis - ages.getOrDefault(e.getKey(), 0L))));
    for (JsonNode waypoint : overlay.path("waypoints")) {
      String id = waypoint.path("id").asString("");
      places.add(place(Place.Kind.WAYPOINT, id, waypoint, nowMillis));
    }
    overlay
        .path("annotations")
        .properties()
        .forEach(
            e -> places.add(place(Place.Kind.ANNOTATION, e.getKey(), e.getValue(), nowMillis)));
    return places;
  }

  /**
   * Returns the change of shared state that an event describes; null if there is none.
   *
   * @param ageMillis age of the event
   */
  public static @Nullable PlaceChange change(JsonNode event, long nowMillis, long ageMillis) {
    Place.Kind kind =
        switch (EventText.type(event)) {
          case "entity_updated", "entity_removed" -> Place.Kind.ENTITY;
          case "waypoint_added", "waypoint_removed" -> Place.Kind.WAYPOINT;
          case "annotation_updated", "annotation_removed" -> Place.Kind.ANNOTATION;
          default -> null;
        };
    if (kind == null) {
      return null;
    }
    String id = event.path("id").asString("");
    JsonNode value = event.path("value");
    return new PlaceChange(
        kind, id, value.isObject() ? place(kind, id, value, nowMillis - ageMillis) : null);
  }

  private static Place place(Place.Kind kind, String id, JsonNode value, long seenAt) {
    String label = text(value, "label");
    Double heading = number(value, "heading");
    return new Place(
        kind,
        id,
        label.isEmpty() ? text(value, "text") : label,
        point(value.path("position")),
        heading == null || heading.isInfinite() ? null : heading,
        text(value, "status"),
        summary(value),
        Math.min(seenAt, reportedAt(value, seenAt)));
  }

  /** Returns {@code last_updated}, or else the time of the last write that was no move. */
  private static long reportedAt(JsonNode value, long writtenAt) {
    long updated = value.path("last_updated").asLong(0);
    if (updated >= MIN_EPOCH_MILLIS && updated <= writtenAt + LEEWAY_MILLIS) {
      return updated;
    }
    JsonNode move = value.path("dashboard_move");
    long reported = move.path("last_report").asLong(0);
    boolean isMove = move.path("at").asLong(0) > writtenAt - MOVE_MILLIS;
    return isMove && reported > 0 ? reported : writtenAt;
  }

  /** Formats an object for people: {@code speed 80, driver Ann}. */
  private static String summary(JsonNode value) {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, JsonNode> field : value.properties()) {
      if (text.length() < MAX_TEXT && !field.getKey().equals("id")) {
        JsonNode content = field.getValue();
        text.append(text.isEmpty() ? "" : ", ").append(field.getKey()).append(' ');
        text.append(content.isString() ? content.asString("") : content.toString());
      }
    }
    return shorten(Text.plain(text.toString()));
  }

  /** Reads x and y of {@code [x, y]} or {@code [x, y, z]}. */
  private static Place.@Nullable Point point(JsonNode position) {
    Double x = finite(position.path(0));
    Double y = finite(position.path(1));
    return x == null || y == null ? null : new Place.Point(x, y);
  }

  private static @Nullable Double finite(JsonNode figure) {
    return figure.isNumber() && Double.isFinite(figure.asDouble(Double.NaN))
        ? (Double) figure.asDouble()
        : null;
  }

  /** Converts an event to a line of text. */
  public static LogLine line(JsonNode event) {
    String type = EventText.type(event);
    boolean fresh = event.path("before").isNull();
    LogLine.Group group =
        switch (type) {
          case "commander_changed", "commander_conflict", "role_changed" -> LogLine.Group.COMMAND;
          case "entity_updated" -> fresh ? LogLine.Group.SHARED : LogLine.Group.MOVES;
          case "entity_removed",
              "waypoint_added",
              "waypoint_removed",
              "annotation_updated",
              "annotation_removed",
              "map_updated",
              "map_removed",
              "set_added",
              "set_removed",
              "counter_updated" ->
              LogLine.Group.SHARED;
          case "message_received", "message_outcome" -> LogLine.Group.MESSAGES;
          default -> LogLine.Group.NODES;
        };
    return new LogLine(
        event.path("at").asLong(0),
        shorten(Text.plain(type)),
        group,
        weight(event, type),
        shorten(Text.plain(words(event, fresh))));
  }

  /** Describes changes of shared state by their main fields instead of their JSON. */
  private static String words(JsonNode event, boolean fresh) {
    String type = EventText.type(event);
    JsonNode value = event.path("value");
    int verb = type.indexOf('_');
    if (!event.has("id") || !value.isObject() || verb < 0) {
      return EventText.of(event);
    }
    StringBuilder text = new StringBuilder(type.substring(0, verb)).append(' ');
    text.append(event.path("id").asString("")).append(fresh ? " is new" : " changes");
    for (String field : List.of("label", "text", "status")) {
      if (value.path(field).isString()) {
        text.append(", ").append(value.path(field).asString(""));
      }
    }
    Place.Point point = point(value.path("position"));
    return point == null
        ? text.toString()
        : text.append(String.format(Locale.ROOT, ", at %.5f, %.5f", point.x(), point.y()))
            .toString();
  }

  private static LogLine.Weight weight(JsonNode event, String type) {
    return switch (type) {
      case "node_up" -> LogLine.Weight.GOOD;
      case "node_down" -> LogLine.Weight.BAD;
      case "commander_conflict", "discovery_failed", "reset" -> LogLine.Weight.WARNING;
      case "commander_changed" ->
          event.path("to").isString() ? LogLine.Weight.GOOD : LogLine.Weight.WARNING;
      case "status_change", "link_changed" ->
          switch (event.path("to").asString("")) {
            case "healthy", "excellent", "good" -> LogLine.Weight.GOOD;
            case "down", "disconnected" -> LogLine.Weight.BAD;
            default -> LogLine.Weight.WARNING;
          };
      default -> LogLine.Weight.NOTE;
    };
  }

  private static String text(JsonNode node, String field) {
    JsonNode value = node.path(field);
    return shorten(Text.plain(value.isValueNode() ? value.asString("") : ""));
  }

  private static @Nullable String optional(JsonNode node, String field) {
    String text = text(node, field);
    return text.isEmpty() ? null : text;
  }

  private static String shorten(String text) {
    return Text.fit(text.length() > MAX_TEXT ? text.substring(0, MAX_TEXT) : text, MAX_TEXT);
  }

  private static @Nullable Double number(JsonNode node, String field) {
    return finite(node.path(field));
  }

  private static String kind(JsonNode node) {
    return node.path("leaf").asBoolean(false) ? "leaf" : text(node, "kind");
  }
}
