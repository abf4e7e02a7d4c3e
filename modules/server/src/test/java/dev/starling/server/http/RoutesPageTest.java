package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Commander;
import dev.starling.core.api.DownReason;
import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Role;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Token;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.GeneratedPage;
import dev.starling.server.SwarmServer;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.json.EventJson;
import dev.starling.server.json.OwnerJson;
import dev.starling.server.metrics.AllMetrics;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Generates {@code docs/reference/routes.md} from {@code openapi.json}, the JSON of the events and
 * the help of the metrics. {@link OpenApiTest} compares that file with the endpoints.
 */
class RoutesPageTest {
  private static final String HEAD =
      """
      This page lists the routes of the [HTTP API](docs/reference/http.md), its [events](#events) and
      the [metrics](#metrics). The fields of requests and answers are in
      [`openapi.json`](modules/server/src/main/resources/dev/starling/server/openapi.json), which each
      node also serves. Each call can also fail with one of the [general errors](#errors).
      """;

  private static final String EVENTS_HEAD =
      """

      ## Events

      Each `data:` line of `GET /api/v1/events` is a JSON object with `at`, `type` and the fields below.
      `peer` is the node that the event is about. `before` is the previous value, or null for a new
      entry; after a removal, `value` is null.

      | type | fields | meaning |
      | --- | --- | --- |
      """;

  private static final String METRICS_HEAD =
      """

      ## Metrics

      `GET /metrics` has these, and also `jvm_…`, `process_…` and `system_…` for the memory, threads,
      CPU and uptime of the process. For the mean time of an fsync or of a wait for a lock, divide the
      rate of its `…_millis_total` by that of its number.

      `new SwarmMetrics(swarm).bindTo(registry)` adds the metrics to a program's Micrometer registry,
      and `new PrometheusText(swarm).read()` returns them as text. With more than 200 leaves, a registry
      gains and loses the series of single nodes up to 1 ms later for each leaf: 10 s with 10,000.
      Totals and the values of existing series are not delayed.

      | name | meaning |
      | --- | --- |
      """;

  /** The headings of the tags of {@code openapi.json}. */
  private static final Map<String, String> SECTIONS =
      Map.of(
          "nodes", "Nodes and tags",
          "leadership", "The leader and the voters",
          "locks", "Locks and shards",
          "data", "Shared data",
          "messages", "Messages and topics",
          "monitoring", "Monitoring");

  private static final Value.Dictionary VALUE = Value.map(Map.of());

  static final List<SwarmEvent> EVENTS =
      List.of(
          new SwarmEvent.NodeUp(1, "b@h", PeerKind.BEAM),
          new SwarmEvent.NodeDown(1, "b@h", DownReason.LEFT),
          new SwarmEvent.NodeForgotten(1, "b@h"),
          new SwarmEvent.StatusChange(1, "b@h", null, NodeStatus.HEALTHY),
          new SwarmEvent.DiscoveryFailed(1, "gossip", null, "why"),
          new SwarmEvent.ConnectionRefused(1, "b@h", "why"),
          new SwarmEvent.CommanderChanged(1, null, new Commander(7, new Token(12, 5, "b@h"))),
          new SwarmEvent.CommanderChanged(1, new Commander(7, new Token(12, 5, "b@h")), null),
          new SwarmEvent.CommanderConflict(1, "a@h", "b@h", "a@h"),
          new SwarmEvent.RoleChanged(1, "b@h", Role.WINGMATE, Role.COMMANDER),
          new SwarmEvent.LinkChanged(1, "b@h", LinkQuality.GOOD, LinkQuality.POOR),
          new SwarmEvent.EventsMissed(1, 5),
          new SwarmEvent.MessageReceived(1, 1, "b@h", Priority.HIGH, false, VALUE, null, null),
          changed(OverlayKind.ENTITY, VALUE),
          changed(OverlayKind.ENTITY, null),
          changed(OverlayKind.WAYPOINT, VALUE),
          changed(OverlayKind.WAYPOINT, null),
          changed(OverlayKind.ANNOTATION, VALUE),
          changed(OverlayKind.ANNOTATION, null),
          changed(SharedKind.MAP, VALUE),
          changed(SharedKind.MAP, null),
          changed(SharedKind.SET, Value.TRUE),
          changed(SharedKind.SET, null),
          changed(SharedKind.COUNTER, Value.of(5)),
          changed(SharedKind.COUNTER, null));

  /** Returns the samples as the stream has them, with the event that only the server has. */
  static List<Map<String, @Nullable Object>> eventsAsJson() {
    return Stream.concat(
            EVENTS.stream()
                .map(event ->
                    switch (event) {
                      case SwarmEvent.SharedChanged change
                          when change.kind() == SharedKind.COUNTER ->
                          EventJson.ofCounter(change, change.after() == null ? null : 5L);
                      case SwarmEvent.SharedChanged change
                          when change.kind() == SharedKind.MAP && change.after() != null ->
                          EventJson.ofMap(change, Optional.of(new OwnerJson("job", "12.5.b@h")));
                      default -> EventJson.of(event);
                    }),
            Stream.of(EventJson.ofOutcome(1, "m1-1", "b@h", SendOutcome.DELIVERED)))
        .toList();
  }

  private static SwarmEvent changed(OverlayKind kind, Value.@Nullable Dictionary after) {
    return new SwarmEvent.OverlayChanged(1, kind, "a", null, after);
  }

  private static SwarmEvent changed(SharedKind kind, @Nullable Value after) {
    return new SwarmEvent.SharedChanged(1, kind, "name", "key", null, after);
  }

  @Test
  void samplesCoverAllEventTypes() {
    Set<Class<?>> kinds = EVENTS.stream().map(Object::getClass).collect(Collectors.toSet());

    assertEquals(Set.of(SwarmEvent.class.getPermittedSubclasses()), kinds);
  }

  @Test
  void thePageIsUpToDate() throws IOException {
    JsonNode api;
    try (InputStream file = SwarmServer.class.getResourceAsStream("openapi.json")) {
      api = JsonMapper.shared().readTree(file);
    }
    JsonNode event = api.at("/components/schemas/Event/properties");

    GeneratedPage.check(
        getClass(),
        "docs/reference/routes.md",
        "Routes, events and metrics",
        HEAD
            + routes(api)
            + sharedParameters(api.at("/components/parameters"))
            + "\n## Errors\n\n"
            + api.at("/components/responses/Error/description").asString()
            + "\n\n| status | cause |\n| --- | --- |\n"
            + rows(api.at("/components/responses/Error/x-statuses"), "")
            + events(event.at("/type/x-values"))
            + reasons(event.at("/reason/x-values"))
            + metrics());
  }

  private static String routes(JsonNode api) {
    Map<String, String> sections = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> path : api.path("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        if (!method.getKey().equals("parameters")) {
          String name = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
          sections.merge(
              method.getValue().at("/tags/0").asString(),
              route(api, name, method.getValue()),
              String::concat);
        }
      }
    }
    assertEquals(SECTIONS.keySet(), sections.keySet());
    return sections.entrySet().stream()
        .map(each -> "\n## " + SECTIONS.get(each.getKey()) + "\n" + each.getValue())
        .collect(Collectors.joining());
  }

  private static String route(JsonNode api, String name, JsonNode call) {
    String text = call.path("summary").asString() + ". " + call.path("description").asString("");
    StringBuilder items = new StringBuilder();
    StringJoiner shared =
        new StringJoiner(", ", "- [Shared parameters](#shared-parameters): ", ".\n")
            .setEmptyValue("");
    for (JsonNode parameter : call.path("parameters")) {
      if (parameter.has("$ref")) {
        String pointer = parameter.path("$ref").asString().substring(1);
        shared.add("`" + api.at(pointer + "/name").asString() + "`");
      } else {
        boolean isHeader = parameter.path("in").asString().equals("header");
        items.append(isHeader ? "- The header `" : "- `").append(parameter.path("name").asString());
        items.append("`: " + meaning(parameter) + "\n");
      }
    }
    items.append(shared);
    StringJoiner answers = new StringJoiner(" ", "- Answers: ", "\n");
    for (Map.Entry<String, JsonNode> answer : call.path("responses").properties()) {
      if (!answer.getKey().equals("default")) {
        answers.add(
            "**" + answer.getKey() + "** " + answer.getValue().path("description").asString());
      }
    }
    return "\n**`" + name + "`**: " + text.strip() + "\n\n" + items + answers;
  }

  private static String meaning(JsonNode parameter) {
    JsonNode values = parameter.at("/schema/enum");
    return parameter.path("description").asString()
        + (values.isEmpty()
            ? ""
            : " Values: " + codes(values.valueStream().map(JsonNode::asString)) + ".");
  }

  private static String sharedParameters(JsonNode parameters) {
    return "\n## Shared parameters\n\n| parameter | meaning |\n| --- | --- |\n"
        + parameters
            .valueStream()
            .map(each -> row("`" + each.path("name").asString() + "`", meaning(each)))
            .collect(Collectors.joining());
  }

  private static String events(JsonNode meanings) {
    Map<String, String> fields = new TreeMap<>();
    for (Map<String, @Nullable Object> json : eventsAsJson()) {
      fields.put(
          String.valueOf(json.get("type")),
          codes(json.keySet().stream().filter(key -> !key.equals("at") && !key.equals("type"))));
    }
    assertEquals(fields.keySet(), new TreeSet<>(meanings.propertyNames()));
    return EVENTS_HEAD
        + meanings
            .propertyStream()
            .map(type ->
                row(
                    "`" + type.getKey() + "`",
                    fields.get(type.getKey()),
                    type.getValue().asString()))
            .collect(Collectors.joining());
  }

  private static String reasons(JsonNode meanings) {
    assertEquals(
        Arrays.stream(DownReason.values()).map(JsonNames::of).collect(Collectors.toSet()),
        Set.copyOf(meanings.propertyNames()));
    return "\n| reason of `node_down` | meaning |\n| --- | --- |\n" + rows(meanings, "`");
  }

  private static String metrics() {
    String text = AllMetrics.read();
    Map<String, String> rows = new TreeMap<>();
    for (MatchResult help : matches("(?m)^# HELP (starling_\\w+) (.*)", text)) {
      String name = help.group(1);
      String labels =
          matches("(?m)^" + name + "\\{.*", text).stream()
              .flatMap(sample -> matches("(\\w+)=\"", sample.group()).stream())
              .map(label -> label.group(1))
              .distinct()
              .collect(Collectors.joining(","));
      rows.put(
          name,
          row("`" + name + (labels.isEmpty() ? "" : "{" + labels + "}") + "`", help.group(2)));
    }
    return METRICS_HEAD + String.join("", rows.values());
  }

  private static List<MatchResult> matches(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().toList();
  }

  /** Returns a row for each field of an object, with its name between two marks. */
  private static String rows(JsonNode meanings, String mark) {
    return meanings
        .propertyStream()
        .map(each -> row(mark + each.getKey() + mark, each.getValue().asString()))
        .collect(Collectors.joining());
  }

  private static String row(@Nullable String... cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }

  private static String codes(Stream<String> names) {
    return names.map(name -> "`" + name + "`").collect(Collectors.joining(", "));
  }
}
