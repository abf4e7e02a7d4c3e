package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.Star;
import dev.starling.testkit.world.CoreInput;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the line {@code NAME refuse} does to a vehicle and its bases. */
@Tag("full")
class SuspensionTest {
  private static final String A = "base@a";
  private static final String B = "base@b";
  private static final String TRUCK = "truck1@fleet";
  private static final String OTHER = "truck10@fleet";

  private enum Vehicle {
    RESTRICTED("restricted to:base@* write:maps/own/* read:maps/limits/* tag:kind"),
    FULL("send-own write"),
    NO_LEAF("send write");

    final String line;

    Vehicle(String line) {
      this.line = line;
    }
  }

  private final Star star = new Star(1);
  private final VirtualSwarm swarm = star.swarm;
  private Rights rights = Rights.NONE;

  private void startBases(Vehicle kind) {
    rights = Rights.parse("unlisted refuse\nbase@* all\ntruck*@fleet " + kind.line);
    for (String base : List.of(A, B)) {
      star.start(base, node -> node.rights(rights).dataDirectory(Path.of("data")), A, B);
    }
    swarm.advance(ofSeconds(15));
  }

  private void startTruck(String name, Vehicle kind, String... bases) {
    // The vehicle has the file of its bases, with the line that refuses it.
    Rights own = rights.refuse(name);
    star.start(
        name,
        node ->
            node.leaf(kind != Vehicle.NO_LEAF)
                .rights(own)
                .tag("kind", "truck")
                .dataDirectory(Path.of("data")),
        bases);
  }

  private void apply(Rights next, String... nodes) {
    for (String node : nodes) {
      worldOf(swarm)
          .requireProcess(node)
          .input(
              CoreInput.of(CoreInput.Kind.WRITE, node),
              (core, now) -> core.sessions().handleRights(next));
    }
    swarm.advance(ofSeconds(1));
  }

  private SharedMap<String, Integer> map(String node, String name) {
    return swarm.node(node).map(name, String.class, Integer.class);
  }

  private void put(String node, String name, String key) {
    map(node, name).put(key, 1).toCompletableFuture().join();
  }

  private List<Integer> inbox(String node) {
    List<Integer> values = new ArrayList<>();
    swarm.node(node).comms().onMessage(message -> values.add(message.body().as(Integer.class)));
    return values;
  }

  private void store(String from, String to, int value) {
    swarm
        .node(from)
        .outbox()
        .send(to, Value.of(value), Duration.ofDays(1))
        .toCompletableFuture()
        .join();
  }

  private List<String> problems(String node) {
    return swarm.node(node).problems().stream().map(it -> it.kind() + " " + it.subject()).toList();
  }

  private List<Problem> alarms(String node) {
    return swarm.node(node).problems().stream()
        .filter(it -> it.kind() != Problem.Kind.CANDIDATE)
        .toList();
  }

  @ParameterizedTest
  @EnumSource(names = {"RESTRICTED", "FULL"})
  void aVehicleLosesNothingWhileItIsKeptOut(Vehicle kind) {
    startBases(kind);
    startTruck(TRUCK, kind, A, B);
    startTruck(OTHER, kind, A, B);
    put(A, "limits", "0");
    swarm.advance(ofSeconds(20));
    List<Integer> reports = inbox(A);
    for (int round = 1; round <= 2; round++) {
      Map<String, Integer> limits = Map.copyOf(map(TRUCK, "limits").asMap());
      assertEquals(round, limits.size());
      apply(rights.refuse(TRUCK), A, B);
      put(A, "limits", "" + round);
      put(TRUCK, "own", "" + round);
      store(A, TRUCK, round);
      store(TRUCK, A, round);
      swarm.advance(ofMinutes(2));
      swarm.cutPower(TRUCK);
      swarm.start(TRUCK);
      List<Integer> orders = inbox(TRUCK);
      swarm.advance(ofMinutes(2));
      long dials = star.dials(TRUCK);
      swarm.advance(ofMinutes(6));

      assertTrue(star.dials(TRUCK) - dials <= 2 * 12, "each base at most twice a minute");
      assertEquals(limits, Map.copyOf(map(TRUCK, "limits").asMap()));
      assertEquals(round - 1, map(B, "own").size());
      assertEquals(List.of(), orders);
      assertEquals(List.of(), reports);
      assertTrue(swarm.node(TRUCK).problems().toString().contains("that name is suspended"));
      assertEquals(List.of("CANDIDATE " + TRUCK + " [suspended]"), problems(A));
      assertEquals(problems(A), problems(B));
      assertEquals(NodeStatus.HEALTHY, star.status(A, OTHER));

      apply(rights, A, B);
      swarm.advance(ofSeconds(70));
      assertEquals(List.of(round), orders);
      assertEquals(List.of(round), reports);
      assertEquals(round, map(B, "own").size());
      assertEquals(round + 1, map(TRUCK, "limits").size());
      star.assertNoProblems();
      reports.clear();
    }
  }

  @ParameterizedTest
  @EnumSource
  void noRelayLeadsAroundTheLine(Vehicle kind) {
    startBases(kind);
    swarm.add(TRUCK);
    swarm.cut(TRUCK, A);
    startTruck(TRUCK, kind, B);
    swarm.advance(ofSeconds(30));
    List<Integer> orders = inbox(TRUCK);
    List<Integer> reports = inbox(A);
    for (int round = 1; round <= 2; round++) {
      assertEquals(Map.of("kind", "truck"), swarm.node(A).monitor().tags(TRUCK));
      apply(rights.refuse(TRUCK), A);
      swarm.node(A).comms().send(TRUCK, Value.of(0), Priority.HIGH);
      swarm.node(TRUCK).comms().send(A, Value.of(0), Priority.HIGH);
      store(A, TRUCK, round);
      store(TRUCK, A, round);
      swarm.advance(ofSeconds(20));
      assertFalse(problems(A).toString().contains("RIGHTS"), "the other base may be late");
      swarm.advance(ofMinutes(6));

      assertEquals(List.of(), orders);
      assertEquals(List.of(), reports);
      assertFalse(star.core(A).monitor().members().isLive(TRUCK));
      if (kind != Vehicle.NO_LEAF) {
        assertEquals(List.of("RIGHTS " + TRUCK + " [served-elsewhere]"), problems(A));
        assertTrue(alarms(A).get(0).text().contains(B + " still serves it"));
        apply(rights.refuse(TRUCK), B);
        swarm.advance(ofSeconds(5));
        assertEquals(List.of(), alarms(A));
      }

      apply(rights, A, B);
      swarm.advance(ofMinutes(2));
      assertEquals(List.of(round), orders);
      assertEquals(List.of(round), reports);
      orders.clear();
      reports.clear();
    }
  }

  @Test
  void aLargeFleetIsReportedAndReadmittedWithoutANewConnection() {
    startBases(Vehicle.RESTRICTED);
    List<String> trucks = IntStream.range(0, 130).mapToObj(i -> "truck" + i + "@fleet").toList();
    trucks.forEach(truck -> startTruck(truck, Vehicle.RESTRICTED, B));
    swarm.advance(ofSeconds(20));
    for (int round = 0; round < 2; round++) {
      apply(rights.refuse(TRUCK), A);
      swarm.advance(ofSeconds(35));
      assertEquals(List.of("RIGHTS " + TRUCK + " [served-elsewhere]"), problems(A));
      apply(rights, A);
      assertEquals(List.of(), problems(A));
      swarm.advance(ofSeconds(15)); // So long a roster counts as outdated after a member is down.
      assertEquals(NodeStatus.HEALTHY, star.status(A, TRUCK));
    }
  }

  @Test
  void anOrdinaryNodeIsKeptOutOfASwarmWithoutOtherRules() {
    rights = Rights.ALL;
    for (String node : List.of(A, B, TRUCK)) {
      star.start(node, builder -> builder.rights(rights), A);
    }
    swarm.advance(ofSeconds(20));
    for (int round = 1; round <= 2; round++) {
      apply(rights.refuse(TRUCK), A, B, TRUCK);
      put(TRUCK, "own", "" + round);
      swarm.advance(ofMinutes(3));
      assertEquals(round - 1, map(A, "own").size());
      assertFalse(star.core(A).monitor().members().isLive(TRUCK));
      assertEquals(List.of(), alarms(A));

      apply(rights, A, B, TRUCK);
      swarm.advance(ofSeconds(70));
      assertEquals(round, map(A, "own").size());
      star.assertNoProblems();
    }
  }
}
