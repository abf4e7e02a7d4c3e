package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Token;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.swarm.Fence;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TopologyTest {
  private VirtualSwarm swarm = new VirtualSwarm(3, false, Quorum.ONE);

  @Test
  void firstNodeIsCommander() {
    startInOrder("c", "a", "b");
    assertAllFollow("c");
    assertEquals(Role.COMMANDER, swarm.node("c").topology().role());
    assertEquals(Role.WINGMATE, swarm.node("a").topology().role());
    assertEquals(3, swarm.node("a").topology().nodeCount());
  }

  @Test
  void singleNodeBecomesCommanderAfterSixSeconds() {
    swarm.add("a");
    swarm.start("a");
    long millis = swarm.elapsed().toMillis();
    assertTrue(millis >= 6_000 && millis <= 6_100, millis + " ms");
    assertEquals("a", commander("a"));
    assertTrue(swarm.node("a").topology().quorum().isMet());
  }

  @Test
  void nodeWaitsForTheAnswerOfADiscoveredNode() {
    // Unlike a VirtualSwarm, a world lets the test act during a start.
    World world =
        new World(
            new WorldSettings(
                3,
                true,
                false,
                OverlayConfig.DEFAULT,
                TopologyConfig.DEFAULT,
                false,
                false,
                List.of()));
    world.add("a", "b");
    world.start("b");
    world.advance(Duration.ofSeconds(2));
    world.stop("b");
    world.start("a");
    world.advance(Duration.ofMillis(6_900));
    assertEquals(null, commander(world, "a"));
    world.resume("b");
    world.advance(Duration.ofSeconds(4));
    assertEquals("b", commander(world, "a"));
    assertEquals("b", commander(world, "b"));

    world.kill("a");
    world.stop("b");
    world.start("a");
    world.advance(Duration.ofMillis(6_900));
    assertEquals(null, commander(world, "a"));
    world.advance(Duration.ofSeconds(5));
    assertEquals("a", commander(world, "a"));
  }

  private static @Nullable String commander(World world, String node) {
    Commander commander = world.requireProcess(node).core().topology().commander();
    return commander == null ? null : commander.node();
  }

  @Test
  void taskRunsOnTheCommanderOnly() {
    List<String> log = new ArrayList<>();
    startInOrder("a", "b", "c");
    for (String node : swarm.nodes()) {
      swarm
          .node(node)
          .topology()
          .whileCommander(term -> {
            log.add("start " + node);
            term.closeAtEnd(() -> log.add("end " + node));
          });
    }
    swarm.advance(Duration.ofSeconds(1));
    assertEquals(List.of("start a"), log);
    swarm.stop("a");
    swarm.advance(Duration.ofMinutes(1));
    assertEquals(List.of("start a", "start b"), log);
    swarm.resume("a");
    swarm.advance(Duration.ofSeconds(5));
    assertEquals(List.of("start a", "start b", "end a", "end b", "start a"), log);
  }

  @Test
  void commanderReplacesATokenFromTheFutureThatOnlyTheFenceRemembers() {
    startInOrder("a", "b");
    swarm.advance(Duration.ofSeconds(5));
    long term = token("a").term();
    List<String> log = new ArrayList<>();

    // Belongs to a later commander, for example in another partition.
    runWithFence(new Token(term + 1, 1, "z"), () -> log.add("in place of a later commander"));
    swarm.advance(Duration.ofMinutes(2));
    assertEquals(List.of(), log);

    // Belongs to a commander whose clock was a month ahead, before all nodes were restarted.
    Token future = new Token(term + Duration.ofDays(30).toMillis(), 1, "z");
    runWithFence(future, () -> log.add("after a wrong clock"));
    swarm.advance(Duration.ofSeconds(5));
    assertTrue(log.contains("after a wrong clock"));
    assertTrue(token("b").compareTo(future) > 0);
  }

  private void runWithFence(Token used, Runnable task) {
    Fence fence = Fence.inMemory();
    fence.run(used, () -> {});
    swarm.node("a").topology().whileCommander(term -> fence.run(term.token(), task::run));
  }

  @Test
  void nextNodeReplacesAKilledCommanderWithAHigherToken() {
    startInOrder("c", "a", "b");
    Token before = token("a");
    swarm.kill("c");
    swarm.advance(Duration.ofMillis(50));

    assertEquals("a", commander("a"));
    assertEquals("a", commander("b"));
    assertTrue(token("b").compareTo(before) > 0);
    swarm.start("c");
    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, Duration.ofSeconds(10)));
    swarm.advance(Duration.ofSeconds(1));
    assertAllFollow("a");
  }

  @Test
  void commanderThatLeavesIsReplacedAtOnce() {
    startInOrder("c", "a", "b");
    swarm.leave("c");
    swarm.advance(Duration.ofMillis(50));
    assertEquals("a", commander("b"));
  }

  @Test
  void newNodeWithAWrongClockDoesNotTakeOver() {
    swarm.add("slow", "fast");
    swarm.stepClock("slow", Duration.ofDays(-1));
    swarm.stepClock("fast", Duration.ofDays(1));
    startInOrder("b", "c");
    for (String newcomer : new String[] {"slow", "fast"}) {
      swarm.start(newcomer);
      swarm.advance(Duration.ofSeconds(8));
    }
    assertAllFollow("b");
  }

  @Test
  void nodeWithTheLongerUptimeIsCommanderDespiteWrongClocks() {
    swarm.add("a", "b");
    swarm.stepClock("b", Duration.ofDays(-1));
    swarm.cut("a", "b");
    swarm.start("a");
    swarm.advance(Duration.ofSeconds(3));
    swarm.start("b");
    swarm.advance(Duration.ofSeconds(3));
    swarm.heal("a", "b");
    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, Duration.ofSeconds(70)));
    swarm.advance(Duration.ofSeconds(1));
    assertAllFollow("a");
  }

  @Test
  void promotedNodeIsCommanderUntilItsRoleIsReset() {
    startInOrder("a", "b", "c");
    Token first = token("c");
    swarm.node("a").topology().promote("c", Role.COMMANDER).toCompletableFuture().join();
    swarm.advance(Duration.ofMillis(500));
    assertAllFollow("c");
    Token second = token("b");
    assertTrue(second.compareTo(first) > 0);

    swarm.node("b").topology().promote("c", Role.AUTO).toCompletableFuture().join();
    swarm.advance(Duration.ofMillis(500));
    assertAllFollow("a");
    assertTrue(token("c").compareTo(second) > 0);

    swarm.node("a").topology().requestRole(Role.OBSERVER).toCompletableFuture().join();
    swarm.advance(Duration.ofMillis(500));
    assertAllFollow("b");
    assertEquals(Role.OBSERVER, swarm.node("a").topology().role());
  }

  @Test
  void observersAreNeverCommanderAndUnknownNodesCannotBePromoted() {
    swarm.add("a");
    swarm.setRole("a", Role.OBSERVER);
    startInOrder("a", "b");
    assertAllFollow("b");
    CompletionException failure =
        assertThrows(
            CompletionException.class,
            () -> swarm.node("a").topology().promote("x", Role.RELAY).toCompletableFuture().join());
    assertEquals(IllegalArgumentException.class, failure.getCause().getClass());
  }

  @Test
  void healedPartitionKeepsTheOlderCommanderAndReportsAConflict() {
    startInOrder("a", "b", "c", "d");
    List<SwarmEvent> conflicts = conflicts();
    partition();
    swarm.advance(Duration.ofSeconds(40));
    assertEquals("a", commander("b"));
    assertEquals("c", commander("d"));
    assertEquals(List.of(), conflicts);
    swarm.healAll();
    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, Duration.ofSeconds(70)));
    swarm.advance(Duration.ofSeconds(1));
    assertAllFollow("a");
    assertFalse(conflicts.isEmpty());
  }

  @Test
  void commanderReportsAConflictWithAnIndirectlyConnectedOne() {
    startInOrder("a", "b", "c", "d");
    List<SwarmEvent> conflicts = conflicts();
    partition();
    swarm.advance(Duration.ofSeconds(40));
    assertEquals("c", commander("c"));
    swarm.heal("b", "d");
    assertTrue(swarm.advanceUntil(() -> "a".equals(commander("c")), Duration.ofSeconds(70)));
    swarm.advance(Duration.ofSeconds(20));
    assertEquals(1, conflicts.size(), conflicts.toString());
    SwarmEvent.CommanderConflict conflict = (SwarmEvent.CommanderConflict) conflicts.get(0);
    assertEquals(
        List.of("c", "a", "a"), List.of(conflict.node(), conflict.other(), conflict.kept()));
  }

  private List<SwarmEvent> conflicts() {
    List<SwarmEvent> conflicts = new ArrayList<>();
    for (String node : swarm.nodes()) {
      swarm
          .node(node)
          .topology()
          .subscribe(event -> {
            if (event instanceof SwarmEvent.CommanderConflict) {
              conflicts.add(event);
            }
          });
    }
    return conflicts;
  }

  @Test
  void nodesConnectedInALineAgreeOnTheFirstNode() {
    swarm.add("a", "b", "c", "d");
    swarm.cut("a", "c");
    swarm.cut("a", "d");
    swarm.cut("b", "d");
    startOneByOne("d", "c", "b", "a");
    swarm.advance(Duration.ofSeconds(15));
    assertAllFollow("d");
  }

  @Test
  void resumedCommanderSeesAtOnceThatItsLeaseHasEnded() {
    startInOrder("a", "b", "c");
    swarm.stop("a");
    swarm.advance(Duration.ofSeconds(45));
    assertEquals("b", commander("c"));
    assertEquals(null, commander("a"));
    swarm.resume("a");
    assertEquals(null, commander("a"));
    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, Duration.ofSeconds(70)));
    swarm.advance(Duration.ofSeconds(6));
    assertAllFollow("a");
  }

  @Test
  void partitionWithoutQuorumHasNoCommander() {
    swarm = new VirtualSwarm(3, false, Quorum.ofSize(3));
    startInOrder("a", "b", "c", "d", "e");
    String before = commander("a");
    assertNotNull(before);
    Token first = token("a");
    for (String left : new String[] {"a", "b"}) {
      for (String right : new String[] {"c", "d", "e"}) {
        swarm.cut(left, right);
      }
    }
    swarm.advance(Duration.ofSeconds(12));
    assertEquals(null, commander("a"));
    assertEquals(null, commander("b"));
    assertFalse(swarm.node("a").topology().quorum().isMet());
    assertEquals("c", commander("e"));
    assertTrue(token("d").compareTo(first) > 0);
    swarm.healAll();
    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, Duration.ofSeconds(90)));
    swarm.advance(Duration.ofSeconds(3));
    assertAllFollow("c");
    assertTrue(swarm.node("a").topology().quorum().safe());
  }

  @Test
  void laterNodesTakeTheSeatsOfVotersThatDie() {
    swarm = new VirtualSwarm(3, false, Quorum.majorityOf(3));
    startInOrder("a", "b", "c");
    swarm.advance(Duration.ofSeconds(5));
    startInOrder("d", "e");
    assertAllFollow("a");
    assertEquals(Role.WINGMATE, swarm.node("d").topology().role());

    for (String[] step : new String[][] {{"a", "b"}, {"b", "c"}, {"c", "d"}}) {
      swarm.kill(step[0]);
      swarm.advance(Duration.ofSeconds(8));
      assertAllFollow(step[1]);
    }
    swarm.kill("d");
    swarm.advance(Duration.ofSeconds(8));
    assertEquals(null, commander("e"));
  }

  @Test
  void quorumIsNotSafeWithTooManyVoters() {
    swarm = new VirtualSwarm(3, false, Quorum.ofSize(2));
    startInOrder("a", "b", "c");
    assertTrue(swarm.node("a").topology().quorum().safe());
    startInOrder("d");
    assertFalse(swarm.node("a").topology().quorum().safe());
  }

  private void partition() {
    for (String left : new String[] {"a", "b"}) {
      swarm.cut(left, "c");
      swarm.cut(left, "d");
    }
  }

  private void startInOrder(String... nodes) {
    startOneByOne(nodes);
    assertTrue(
        swarm.advanceUntil(
            () ->
                swarm.nodes().stream().filter(n -> swarm.node(n).isAlive()).allMatch(this::seesAll),
            Duration.ofSeconds(20)));
    swarm.advance(Duration.ofSeconds(3));
  }

  private boolean seesAll(String node) {
    long alive = swarm.nodes().stream().filter(n -> swarm.node(n).isAlive()).count();
    return swarm.node(node).topology().nodeCount() == alive;
  }

  private void startOneByOne(String... nodes) {
    swarm.add(nodes);
    for (String node : nodes) {
      swarm.start(node);
      swarm.advance(Duration.ofMillis(20));
    }
  }

  private @Nullable String commander(String node) {
    return swarm.node(node).topology().commander().map(Commander::node).orElse(null);
  }

  private Token token(String node) {
    return swarm.node(node).topology().commander().orElseThrow().token();
  }

  private void assertAllFollow(String commander) {
    for (String node : swarm.nodes()) {
      if (swarm.node(node).isAlive()) {
        assertEquals(commander, commander(node), "as seen by " + node);
      }
    }
  }
}
