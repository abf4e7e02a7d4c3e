package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Commander;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Role;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.view.ViewConfig;
import dev.starling.testkit.check.HealthChecker;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that nodes without a direct link monitor each other, and exchange messages and shared
 * state, through other nodes.
 */
class PartialMeshTest {
  private final World world =
      new World(
          new WorldSettings(
              1,
              true,
              false,
              OverlayConfig.DEFAULT,
              CommsConfig.DEFAULT,
              List.of(HealthChecker::new)));

  @Test
  void nodesWithoutALinkExchangeMessagesAndStateThroughARelay() {
    World plain = plainWorld("a", "r", "b");
    plain.cut("a", "b");
    plain.start("a", "r", "b");
    assertTrue(plain.advanceUntil(() -> via(plain, "a", "b", "r"), Duration.ofSeconds(30)));
    assertTrue(plain.advanceUntil(() -> via(plain, "b", "a", "r"), Duration.ofSeconds(10)));
    assertTrue(
        plain.requireProcess("a").core().comms().links().stream()
            .anyMatch(link -> link.node().equals("b") && "r".equals(link.via())),
        "unused links are listed, too");
    List<SendOutcome> last = new ArrayList<>();
    for (Priority priority : Priority.values()) {
      plain
          .requireProcess("a")
          .input(
              CoreInput.of(CoreInput.Kind.SEND, "b"),
              (core, now) ->
                  core.comms()
                      .send(
                          now, "b", Value.of("hi"), priority, CommsManager.NO_LIFETIME, last::add));
    }
    plain.advance(Duration.ofSeconds(2));
    assertTrue(last.contains(SendOutcome.DELIVERED), last.toString());
    assertTrue(last.contains(SendOutcome.SENT), last.toString());
    assertEquals(
        2,
        last.stream().filter(o -> o.reason() == SendOutcome.Reason.NOT_CONNECTED).count(),
        last.toString());
    plain
        .requireProcess("a")
        .input(
            CoreInput.of(CoreInput.Kind.WRITE, "e"),
            (core, now) ->
                core.overlay()
                    .put(now, OverlayKind.ENTITY, "e", Value.map(Map.of()), WriteCallback.IGNORED));
    assertTrue(
        plain.advanceUntil(
            () ->
                plain.requireProcess("b").core().overlay().snapshot().get(OverlayKind.ENTITY, "e")
                    != null,
            Duration.ofSeconds(5)));
  }

  @Test
  void aLateHelloOfAnEndedProcessDoesNotMarkItsSuccessorAsDown() {
    world.add("a", "r", "b");
    world.hide("b");
    world.start("a", "r", "b");
    world
        .requireProcess("b")
        .input(CoreInput.TIMER, (core, now) -> core.connector().handleRequested(now, "a"));
    // Stop between the two ends of the handshake, so that the cut delays the hello of b.
    for (int i = 0; i < 1_000 && !world.requireProcess("a").connectedTo().contains("b"); i++) {
      world.advance(Duration.ofNanos(50_000));
    }
    assertFalse(world.requireProcess("b").connectedTo().contains("a"));
    world.cutOneWay("b", "a");
    world.advance(Duration.ofMillis(10));
    assertTrue(world.requireProcess("b").connectedTo().contains("a"));
    world.cut("a", "b");
    world.kill("b");
    world.start("b");
    assertTrue(world.advanceUntil(() -> via(world, "a", "b", "r"), Duration.ofSeconds(20)));
    long successor = world.health("a", "b").orElseThrow().creation();

    world.healAll();

    assertTrue(world.advanceUntil(world::isFullyConnected, Duration.ofSeconds(10)));
    assertEquals(successor, world.health("a", "b").orElseThrow().creation());
  }

  @Test
  void anotherRelayReplacesADeadOne() {
    World plain = plainWorld("a", "r", "s", "b");
    plain.cut("a", "b");
    plain.start("a", "r", "s", "b");
    assertTrue(
        plain.advanceUntil(
            () -> via(plain, "a", "b", "r") || via(plain, "a", "b", "s"), Duration.ofSeconds(30)));
    String first = via(plain, "a", "b", "r") ? "r" : "s";
    String second = first.equals("r") ? "s" : "r";
    plain.kill(first);
    assertTrue(plain.advanceUntil(() -> via(plain, "a", "b", second), Duration.ofSeconds(10)));
    List<SendOutcome> last = new ArrayList<>();
    plain
        .requireProcess("a")
        .input(
            CoreInput.of(CoreInput.Kind.SEND, "b"),
            (core, now) ->
                core.comms()
                    .send(
                        now,
                        "b",
                        Value.of("hi"),
                        Priority.CRITICAL,
                        CommsManager.NO_LIFETIME,
                        last::add));
    plain.advance(Duration.ofSeconds(3));
    assertEquals(List.of(SendOutcome.DELIVERED), last);
  }

  @Test
  void nodesWithTheRoleRelayArePreferred() {
    World plain = plainWorld("a", "r", "s", "b");
    plain.cut("a", "b");
    plain.start("a", "r", "s", "b");
    assertTrue(
        plain.advanceUntil(
            () -> via(plain, "a", "b", "r") || via(plain, "a", "b", "s"), Duration.ofSeconds(30)));
    String other = via(plain, "a", "b", "r") ? "s" : "r";
    plain
        .requireProcess("b")
        .input(
            CoreInput.of(CoreInput.Kind.PROMOTE, other),
            (core, now) -> core.topology().promote(now, other, Role.RELAY));
    assertTrue(plain.advanceUntil(() -> via(plain, "a", "b", other), Duration.ofSeconds(5)));
    assertTrue(plain.advanceUntil(() -> via(plain, "b", "a", other), Duration.ofSeconds(5)));
  }

  /**
   * The last report about the node comes from a relay that was suspended itself and resumes with
   * old data.
   */
  @Test
  void resumedRelayDoesNotReportADeadNodeAsAlive() {
    World plain = plainWorld("a", "r", "b");
    plain.cut("a", "b");
    plain.start("a", "r", "b");
    assertTrue(plain.advanceUntil(() -> via(plain, "a", "b", "r"), Duration.ofSeconds(30)));
    plain.stop("r");
    plain.cut("r", "b");
    plain.advance(Duration.ofSeconds(1));
    plain.kill("b");
    plain.advance(Duration.ofSeconds(20));
    assertEquals(NodeStatus.SUSPECT, plain.health("a", "b").orElseThrow().status());
    plain.resume("r");
    for (int i = 0; i < 60; i++) {
      plain.advance(Duration.ofMillis(500));
      boolean healthy =
          plain.health("a", "b").filter(h -> h.status() == NodeStatus.HEALTHY).isPresent();
      assertFalse(healthy, "b is dead, but a considers it healthy");
    }
  }

  @Test
  void messagesCrossAtMostThreeLinks() {
    World plain = plainWorld("a", "b", "c", "d", "e");
    String[] chain = {"a", "b", "c", "d", "e"};
    for (int i = 0; i < chain.length; i++) {
      for (int j = i + 2; j < chain.length; j++) {
        plain.cut(chain[i], chain[j]);
      }
    }
    plain.start(chain);
    assertTrue(plain.advanceUntil(() -> via(plain, "a", "d", "b"), Duration.ofSeconds(40)));
    List<SendOutcome> last = new ArrayList<>();
    plain
        .requireProcess("a")
        .input(
            CoreInput.of(CoreInput.Kind.SEND, "d"),
            (core, now) ->
                core.comms()
                    .send(
                        now,
                        "d",
                        Value.of("hi"),
                        Priority.CRITICAL,
                        CommsManager.NO_LIFETIME,
                        last::add));
    plain.advance(Duration.ofSeconds(3));
    assertEquals(List.of(SendOutcome.DELIVERED), last);
    assertTrue(plain.health("a", "e").isEmpty(), "a node four links away is in the list");
  }

  /** Each region is a full mesh, and only two nodes of each are connected to other regions. */
  @Test
  void regionsFormOneSwarmThroughTheirGateways() {
    List<String> nodes = new ArrayList<>();
    for (String region : List.of("x", "y", "z")) {
      for (int i = 0; i < 5; i++) {
        nodes.add(region + i);
      }
    }
    World regions = plainWorld(nodes.toArray(String[]::new));
    for (String a : nodes) {
      for (String b : nodes) {
        boolean gateways = a.charAt(1) < '2' && b.charAt(1) < '2';
        if (a.charAt(0) != b.charAt(0) && !gateways) {
          regions.cutOneWay(a, b);
        }
      }
    }
    regions.start(nodes.toArray(String[]::new));
    assertTrue(
        regions.advanceUntil(
            () -> nodes.stream().allMatch(node -> followsWithAllHealthy(regions, node, "x0", 14)),
            Duration.ofSeconds(40)));
  }

  /** The nodes form a grid, and only those in the same row or column are connected. */
  @Test
  @Tag("long")
  void manyNodesSendLittleWhenNothingChangesAndReplaceADeadRelay() {
    int side = 9;
    List<String> nodes = new ArrayList<>();
    for (int i = 0; i < side * side; i++) {
      nodes.add("n" + i);
    }
    // Nodes that hear no heartbeats of others do not dial them.
    World grid =
        new World(
            new WorldSettings(
                1, false, false, OverlayConfig.DEFAULT, CommsConfig.DEFAULT, List.of()));
    grid.setViews(node -> ViewConfig.OFF);
    grid.add(nodes.toArray(String[]::new));
    for (int a = 0; a < nodes.size(); a++) {
      for (int b = 0; b < nodes.size(); b++) {
        if (a / side != b / side && a % side != b % side) {
          grid.cutOneWay(nodes.get(a), nodes.get(b));
        }
      }
    }
    grid.start(nodes.toArray(String[]::new));
    grid.advance(Duration.ofSeconds(12));
    for (String node : nodes) {
      assertTrue(followsWithAllHealthy(grid, node, "n0", nodes.size() - 1), node);
    }

    long bytes = grid.bytes();
    grid.advance(Duration.ofSeconds(10));
    long bytesPerNodeAndSecond = (grid.bytes() - bytes) / nodes.size() / 10;
    assertTrue(bytesPerNodeAndSecond < 10_000, bytesPerNodeAndSecond + " bytes");

    grid.kill("n40");
    nodes.remove("n40");
    grid.advance(Duration.ofSeconds(15));
    for (String node : nodes) {
      assertTrue(followsWithAllHealthy(grid, node, "n0", nodes.size() - 1), node);
    }
  }

  private static boolean followsWithAllHealthy(
      World world, String node, String commander, int others) {
    SwarmCore core = world.requireProcess(node).core();
    Commander followed = core.topology().commander();
    return followed != null
        && followed.node().equals(commander)
        && core.monitor().members().snapshot(world.requireProcess(node).now()).stream()
                .filter(other -> other.status() == NodeStatus.HEALTHY)
                .count()
            == others;
  }

  private World plainWorld(String... names) {
    world.add(names);
    return world;
  }

  private static boolean via(World world, String observer, String node, String relay) {
    return world
        .health(observer, node)
        .filter(h -> h.status() == NodeStatus.HEALTHY && relay.equals(h.via()))
        .isPresent();
  }
}
