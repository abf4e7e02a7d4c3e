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
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Token;
import dev.starling.core.api.Value;
import dev.starling.server.http.endpoint.NodeHandle;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.json.EventJson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code docs/reference/http.md} lists exactly the existing endpoints, events and
 * fields.
 */
class HttpPageTest {
  private static final Path PAGE = Path.of("..", "..", "docs", "reference", "http.md");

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
  void tableOfEventsIsCorrect() throws Exception {
    Map<String, Set<String>> actual = new TreeMap<>();
    for (SwarmEvent event : EVENTS) {
      Map<String, @Nullable Object> json = EventJson.of(event);
      Set<String> fields = new TreeSet<>(json.keySet());
      fields.removeAll(Set.of("at", "type"));
      actual.put(String.valueOf(json.get("type")), fields);
    }

    Map<String, Set<String>> documented = new TreeMap<>();
    for (List<String> row : rows("Events")) {
      documented.put(names(row.get(0)).iterator().next(), names(row.get(1)));
    }

    assertEquals(actual, documented);
  }

  @Test
  void listsAllReasonsOfNodeDown() throws Exception {
    Set<String> actual =
        Arrays.stream(DownReason.values()).map(JsonNames::of).collect(Collectors.toSet());

    assertEquals(
        actual,
        rows("Reasons").stream()
            .map(row -> names(row.get(0)).iterator().next())
            .collect(Collectors.toSet()));
  }

  @Test
  void tableOfEndpointsIsCorrect() throws Exception {
    NodeHandle node = new NodeHandle(NodeHandle.Receiver.SERVER);
    Set<String> actual =
        Api.endpoints(node).all().stream()
            .map(endpoint -> endpoint.method() + " " + endpoint.path())
            .collect(Collectors.toSet());

    assertEquals(
        actual,
        rows("Calls").stream()
            .map(row -> names(row.get(0)).iterator().next())
            .collect(Collectors.toSet()));
  }

  /** Returns the rows of the first table under a heading, without the header. */
  private static List<List<String>> rows(String heading) throws Exception {
    String page = Files.readString(PAGE);
    String section = page.substring(page.indexOf("\n## " + heading + "\n"));
    return section
        .lines()
        .dropWhile(line -> !line.startsWith("| ---"))
        .skip(1)
        .takeWhile(line -> line.startsWith("|"))
        .map(line -> List.of(line.substring(1).split("\\|")))
        .toList();
  }

  /** Returns the text between backquotes. */
  private static Set<String> names(String cell) {
    Matcher name = Pattern.compile("`([^`]+)`").matcher(cell);
    return name.results()
        .map(match -> match.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
