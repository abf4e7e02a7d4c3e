package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.simulator.check.CommanderChecker;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests voters that restart without their votes while the commander that they elected is cut off.
 */
@Tag("full")
class QuorumRestartTest {
  private static final int SEEDS = Boolean.getBoolean("starling.long") ? 50 : 12;
  private static final List<String> VOTERS = List.of("a", "b", "c");

  @Test
  void restartedAndNewVotersWaitUntilTheLeaseOfTheCommanderHasEnded() {
    for (long seed = 0; seed < SEEDS; seed++) {
      VirtualSwarm swarm = new VirtualSwarm(seed, false, Quorum.ofSize(2));
      swarm.add("a", "b", "c");
      swarm.start("a", "b");
      cutOffTheCommander(swarm, "a", "b");
      restart(swarm, others(swarm));
      swarm.start("c");
      assertOneCommanderAtATime(swarm, seed);
    }
  }

  @Test
  void newSwarmElectsACommanderSoon() {
    for (long seed = 0; seed < SEEDS; seed++) {
      VirtualSwarm swarm = new VirtualSwarm(seed, true, Quorum.ofSize(2));
      swarm.add("a", "b", "c");
      swarm.start("a", "b", "c");
      assertTrue(
          swarm.advanceUntil(() -> agree(swarm), Duration.ofMillis(1_500)),
          "seed " + seed + ": " + commanders(swarm));
    }
  }

  /** A commander keeps its office as long as a quorum of voters can reach it. */
  @Test
  void everyVoterSupportsTheCommanderWheneverItStarted() {
    for (long seed = 0; seed < SEEDS; seed++) {
      VirtualSwarm swarm = new VirtualSwarm(seed, seed % 3 == 0, Quorum.ofSize(2));
      swarm.add("a", "b", "c");
      swarm.start("a", "b");
      if (seed % 2 == 0) {
        assertTrue(swarm.advanceUntil(() -> commanders(swarm).size() == 1, Duration.ofSeconds(30)));
      }
      swarm.start("c");
      // More than the lease that a new voter waits for.
      swarm.advance(Duration.ofSeconds(20));
      for (int i = 0; i < 4; i++) {
        String commander = commanders(swarm).get(0);
        Token token = swarm.node(commander).topology().commander().orElseThrow().token();
        String follower = others(swarm).get(i % 2);
        swarm.kill(follower);
        for (int tenths = 0; tenths < 80; tenths++) {
          swarm.advance(Duration.ofMillis(100));
          assertEquals(
              Optional.of(token),
              swarm.node(commander).topology().commander().map(Commander::token),
              "seed " + seed + ": after the end of " + follower);
        }
        swarm.start(follower);
        swarm.advance(Duration.ofSeconds(20));
      }
    }
  }

  /** A node that starts long before it is connected is a voter as soon as it is. */
  @Test
  void aNewVoterCanReplaceTheCommanderAtOnce() {
    for (long seed = 0; seed < SEEDS; seed++) {
      Quorum quorum = seed % 2 == 0 ? Quorum.majorityOf(3) : Quorum.ofSize(2);
      VirtualSwarm swarm = new VirtualSwarm(seed, true, quorum);
      swarm.add("a", "b", "c");
      swarm.cut("a", "c");
      swarm.cut("b", "c");
      swarm.start("a", "b", "c");
      assertTrue(swarm.advanceUntil(() -> commanders(swarm).size() == 1, Duration.ofSeconds(30)));
      // Longer than any lease that an earlier incarnation of c may have granted.
      swarm.advance(Duration.ofSeconds(6));
      swarm.healAll();
      String first = commanders(swarm).get(0);
      assertTrue(
          swarm.advanceUntil(
              () -> agree(swarm) && hears(swarm, first, "c") && hears(swarm, "c", first),
              Duration.ofSeconds(30)),
          "seed " + seed);
      swarm.advance(Duration.ofMillis(300));
      swarm.kill(first);
      assertTrue(
          swarm.advanceUntil(() -> !commanders(swarm).isEmpty(), Duration.ofSeconds(15)),
          "seed " + seed + ": after the end of " + first);
    }
  }

  /** The stored votes name an incarnation that has ended; the current votes are lost. */
  @Test
  void votersRestoredFromAnOldBackupWaitUntilTheLeaseOfTheCommanderHasEnded() {
    for (long seed = 0; seed < SEEDS / 2; seed++) {
      World world = worldWithDisks(seed);
      String first = commanderAfterStart(world);
      VOTERS.forEach(world.disks()::save);
      world.kill(first);
      world.advance(Duration.ofSeconds(1));
      world.start(first);
      world.advance(Duration.ofSeconds(8));
      String second = commander(world);
      List<String> others = VOTERS.stream().filter(node -> !node.equals(second)).toList();
      others.forEach(node -> world.cut(second, node));
      others.forEach(world::kill);
      others.forEach(world::startFromSavedDisk);
      // The checker throws an error if there are two commanders.
      world.advance(Duration.ofSeconds(15));
      assertTrue(CommanderChecker.agree(world, others), CommanderChecker.describeCommanders(world));
    }
  }

  @Test
  void restartedSwarmWithStoredVotesElectsACommanderSoon() {
    for (long seed = 0; seed < SEEDS / 2; seed++) {
      World world = worldWithDisks(seed);
      commanderAfterStart(world);
      VOTERS.forEach(world::kill);
      VOTERS.forEach(world::start);
      assertTrue(
          world.advanceUntil(() -> CommanderChecker.agree(world, VOTERS), Duration.ofMillis(1_500)),
          "seed " + seed + ": " + CommanderChecker.describeCommanders(world));
    }
  }

  private static World worldWithDisks(long seed) {
    Quorum quorum = Quorum.ofSize(2);
    CommanderChecker checker = new CommanderChecker(quorum, true, true);
    World world =
        new World(
            new WorldSettings(
                seed,
                true,
                false,
                OverlayConfig.DEFAULT,
                TopologyConfig.DEFAULT.withQuorum(quorum),
                false,
                true,
                List.of(checker::observe)));
    VOTERS.forEach(world::add);
    return world;
  }

  private static String commanderAfterStart(World world) {
    VOTERS.forEach(world::start);
    world.advance(Duration.ofSeconds(8));
    return commander(world);
  }

  private static String commander(World world) {
    assertTrue(CommanderChecker.agree(world, VOTERS), CommanderChecker.describeCommanders(world));
    return Objects.requireNonNull(CommanderChecker.commanderOf(world.requireProcess("a"))).node();
  }

  /** Cuts off the commander while its lease is still valid. */
  private static void cutOffTheCommander(VirtualSwarm swarm, String... running) {
    assertTrue(swarm.advanceUntil(() -> commanders(swarm).size() == 1, Duration.ofSeconds(30)));
    swarm.advance(Duration.ofSeconds(3));
    String commander = commanders(swarm).get(0);
    swarm.nodes().stream()
        .filter(node -> !node.equals(commander))
        .forEach(node -> swarm.cut(commander, node));
  }

  private static List<String> others(VirtualSwarm swarm) {
    String commander = commanders(swarm).get(0);
    return swarm.nodes().stream()
        .filter(node -> !node.equals(commander) && swarm.node(node).isAlive())
        .toList();
  }

  private static void restart(VirtualSwarm swarm, List<String> nodes) {
    nodes.forEach(swarm::kill);
    nodes.forEach(swarm::start);
  }

  /** Returns the nodes that currently consider themselves the commander. */
  private static List<String> commanders(VirtualSwarm swarm) {
    List<String> commanders = new ArrayList<>();
    for (String node : swarm.nodes()) {
      if (swarm.node(node).isAlive() && node.equals(commander(swarm, node))) {
        commanders.add(node);
      }
    }
    return commanders;
  }

  private static @Nullable String commander(VirtualSwarm swarm, String node) {
    return swarm.node(node).topology().commander().map(Commander::node).orElse(null);
  }

  private static boolean hears(VirtualSwarm swarm, String node, String other) {
    return swarm.node(node).monitor().health(other).filter(NodeHealth::connected).isPresent();
  }

  private static boolean agree(VirtualSwarm swarm) {
    return swarm.nodes().stream().map(node -> commander(swarm, node)).distinct().count() == 1
        && !commanders(swarm).isEmpty();
  }

  private static void assertOneCommanderAtATime(VirtualSwarm swarm, long seed) {
    for (int tenths = 0; tenths < 150; tenths++) {
      swarm.advance(Duration.ofMillis(100));
      List<String> commanders = commanders(swarm);
      assertTrue(
          commanders.size() <= 1,
          "seed " + seed + ": after " + tenths / 10.0 + " s there are " + commanders);
    }
    assertEquals(1, commanders(swarm).size(), "seed " + seed);
  }
}
