package dev.starling.simulator;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.view.ViewConfig;
import dev.starling.testkit.check.HealthChecker;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests full meshes that are so large that each node is pinged by only a few others. */
@Tag("full")
class LargeSwarmTest {
  private static final boolean LONG = Boolean.getBoolean("starling.long");

  /** Above 64 nodes, each one is pinged by only a few. The work grows with the square. */
  private static final int NODES = LONG ? 80 : 66;

  private final World swarm =
      new World(
          new WorldSettings(
              7, false, false, OverlayConfig.DEFAULT, false, List.of(HealthChecker::new)));

  private void form(int nodes) {
    String[] names = new String[nodes];
    for (int i = 0; i < nodes; i++) {
      names[i] = "n" + i;
    }
    swarm.setViews(node -> ViewConfig.OFF);
    swarm.add(names);
    swarm.start(names);
    assertTrue(
        swarm.advanceUntil(swarm::isFullyConnected, Duration.ofSeconds(30)),
        "the nodes did not connect");
    // Enough time to ping the last node that joined twice, and all others occasionally.
    swarm.advance(Duration.ofSeconds(40));
    assertTrue(swarm.isFullyConnected());
  }

  static List<Integer> sizes() {
    return LONG ? List.of(64, 65, 100, 200) : List.of(65);
  }

  @ParameterizedTest
  @MethodSource("sizes")
  @Tag("long")
  void pingsPerNodeDoNotDependOnTheSizeOfTheSwarm(int nodes) {
    form(nodes);
    List<Long> before = pings();
    swarm.advance(Duration.ofSeconds(40));
    List<Long> after = pings();
    for (int i = 0; i < nodes; i++) {
      double each = (after.get(i) - before.get(i)) / 40.0;
      double most = nodes <= 64 ? nodes : 11;
      assertTrue(each >= 5 && each <= most, each + " pings a second of " + nodes + " nodes");
    }
    assertTrue(swarm.isFullyConnected());
  }

  private List<Long> pings() {
    List<Long> pings = new ArrayList<>();
    for (String node : swarm.nodes()) {
      pings.add(swarm.requireProcess(node).pings());
    }
    return pings;
  }

  @Test
  @Tag("long")
  void suspendedNodeIsSuspectAndDownForAllInTime() {
    form(NODES);
    swarm.stop("n50");

    swarm.advance(Duration.ofMillis(4_490));
    assertAllSee("n50", NodeStatus.HEALTHY);
    swarm.advance(Duration.ofMillis(1_020));
    assertAllSee("n50", NodeStatus.SUSPECT);
    swarm.advance(Duration.ofMillis(23_980));
    assertAllSee("n50", NodeStatus.SUSPECT);
    swarm.advance(Duration.ofMillis(1_020));
    assertAllSee("n50", NodeStatus.DOWN);
    assertAllOthersAreHealthy("n50");

    swarm.resume("n50");
    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, Duration.ofSeconds(70)));
  }

  /** A rare ping that is sent after the node has stopped must not delay the suspicion. */
  @Test
  @Tag("long")
  void suspendedNodesAreSuspectInTimeWheneverTheyWerePingedLast() {
    form(NODES);
    for (int i = 0; i < 6; i++) {
      swarm.stop("n" + i);
      swarm.advance(Duration.ofMillis(5_510));
      assertAllSee("n" + i, NodeStatus.SUSPECT);
      swarm.resume("n" + i);
      swarm.advance(Duration.ofSeconds(2));
    }
  }

  /** The checker fails if a node counts its own suspension as the silence of another one. */
  @Test
  @Tag("long")
  void anAlertDoesNotCountTheSuspensionOfItsReceiver() {
    form(NODES);
    List<String> observers = swarm.nodes().stream().limit(20).toList();
    for (String observer : observers) {
      swarm
          .requireProcess(observer)
          .input(
              CoreInput.of(CoreInput.Kind.SEND, observer),
              (core, now) -> core.monitor().handleProbe(now, "n51", "n50"));
    }
    swarm.advance(Duration.ofMillis(100));

    swarm.stop("n50");
    observers.forEach(swarm::stop);
    swarm.advance(Duration.ofSeconds(5));
    observers.forEach(swarm::resume);
    swarm.advance(Duration.ofSeconds(6));

    // They report their links to it until they miss its answers. Their new lists then reach eight
    // nodes a second, and each node waits for suspect-after from the last report.
    for (int second = 6; second < 5 + NODES / 8 + 10; second++) {
      swarm.nodes().forEach(node -> assertHealthyOnlyIfSeenRecently(node, "n50"));
      swarm.advance(Duration.ofSeconds(1));
    }
    for (String node : swarm.nodes()) {
      assertTrue(node.equals("n50") || status(node, "n50") != NodeStatus.HEALTHY, node);
    }
  }

  private void assertHealthyOnlyIfSeenRecently(String observer, String node) {
    NodeHealth health = observer.equals(node) ? null : swarm.health(observer, node).orElseThrow();
    if (health != null && health.status() == NodeStatus.HEALTHY) {
      long ageMillis = swarm.requireProcess(observer).now().epochMillis() - health.lastSeenMillis();
      assertTrue(ageMillis <= 6_000, observer + " has had no sign for " + ageMillis + " ms");
    }
  }

  @Test
  @Tag("long")
  void manyNodesSuspendedAtOnceAreAllDetected() {
    form(NODES);
    List<String> stopped = new ArrayList<>();
    for (int i = 0; i < NODES / 2; i++) {
      stopped.add("n" + i);
      swarm.stop("n" + i);
    }
    // If all nodes that usually ping a node are suspended, too, the others notice when they ping it
    // in turn.
    swarm.advance(Duration.ofSeconds(30 + NODES / 5 + 2));
    for (String node : stopped) {
      assertAllSee(node, NodeStatus.DOWN);
    }
    assertAllOthersAreHealthy(stopped.toArray(new String[0]));
  }

  @Test
  void killedCommanderIsReplacedWithoutWaitingForATimer() {
    form(40);
    String killed = requireNonNull(commanderOf("n0")).node();
    swarm.kill(killed);
    swarm.advance(Duration.ofMillis(15));

    Commander next = requireNonNull(commanderOf(killed.equals("n0") ? "n1" : "n0"));
    assertNotEquals(killed, next.node());
    swarm.nodes().stream()
        .filter(this::isRunning)
        .forEach(node -> assertEquals(next, commanderOf(node), node));
  }

  private @Nullable Commander commanderOf(String node) {
    return swarm.requireProcess(node).core().topology().commander();
  }

  @Test
  @Tag("long")
  void brokenLinksMarkNoNodeAsDown() {
    form(NODES);
    swarm.cut("n1", "n2");
    swarm.cut("n1", "n3");
    swarm.advance(Duration.ofSeconds(70));
    for (String observer : swarm.nodes()) {
      for (String node : swarm.nodes()) {
        if (!observer.equals(node)) {
          assertEquals(NodeStatus.HEALTHY, status(observer, node), observer + " of " + node);
        }
      }
    }
  }

  @Test
  @Tag("long")
  void killedNodeIsDownForAllAtOnceAndCausesLittleTraffic() {
    form(80);
    long bytes = swarm.bytes();
    swarm.kill("n5");
    swarm.advance(Duration.ofMillis(50));
    assertAllSee("n5", NodeStatus.DOWN);
    swarm.advance(Duration.ofSeconds(20));
    long bytesPerNode = (swarm.bytes() - bytes) / 79;
    assertTrue(bytesPerNode < 60_000, bytesPerNode + " bytes per node");
  }

  /** Returns the status that one node shows for another; null if it does not know it. */
  private @Nullable NodeStatus status(String observer, String node) {
    return swarm.health(observer, node).map(NodeHealth::status).orElse(null);
  }

  private boolean isRunning(String node) {
    SimulatedProcess process = swarm.process(node);
    return process != null && !process.isPaused();
  }

  private void assertAllSee(String node, NodeStatus expected) {
    for (String observer : swarm.nodes()) {
      if (!observer.equals(node) && isRunning(observer)) {
        assertEquals(expected, status(observer, node), observer + " of " + node);
      }
    }
  }

  private void assertAllOthersAreHealthy(String... stopped) {
    List<String> except = List.of(stopped);
    for (String node : swarm.nodes()) {
      if (!except.contains(node)) {
        assertAllSee(node, NodeStatus.HEALTHY);
      }
    }
  }
}
