package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.simulator.scenario.CommsScenario;
import dev.starling.simulator.scenario.DeploymentScenario;
import dev.starling.simulator.scenario.LockScenario;
import dev.starling.simulator.scenario.RandomFaults;
import dev.starling.simulator.scenario.ShardScenario;
import dev.starling.simulator.scenario.SharedScenario;
import dev.starling.simulator.scenario.TopologyScenario;
import dev.starling.testkit.scenario.Fault;
import dev.starling.testkit.scenario.OverlayScenario;
import dev.starling.testkit.world.Bottleneck;
import dev.starling.testkit.world.ElectionBug;
import dev.starling.testkit.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the random scenarios of all protocols on links with a rate, a delay, a buffer and loss. Each
 * host has a link of its own, which changes now and then.
 */
@Tag("full")
class ShapedFaultsTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 200 : 1);
  private static final @Nullable Long ONLY_SEED = Long.getLong("starling.seed");
  private static final boolean PRINTED = ONLY_SEED != null;

  private record Range(double leastRate, double longestDelayMillis, double mostLoss) {}

  private static final Range FIELD = new Range(256_000, 100, 0.01);

  /** The scenarios of deployments demand handovers within a fraction of a second. */
  private static final Range DATA_CENTER = new Range(10_000_000, 2, 0);

  @Test
  void health() {
    forEachSeed(seed -> {
      RandomFaults scenario = new RandomFaults(seed, PRINTED);
      World world = scenario.world();
      shape(world, seed, FIELD);
      scenario.run();
      assertTrue(
          world.advanceUntil(world::isFullyConnected, RandomFaults.HEALED_WITHIN),
          () -> world.missingLinks().toString());
    });
  }

  @Test
  void elections() {
    forEachSeed(seed -> {
      TopologyScenario scenario = new TopologyScenario(seed, PRINTED, ElectionBug.NONE);
      shape(scenario.world(), seed, FIELD);
      scenario.run();
    });
  }

  @Test
  void messages() {
    forEachSeed(seed -> {
      CommsScenario scenario = CommsFaultsTest.scenario(seed, PRINTED);
      shape(scenario.world(), seed, FIELD);
      scenario.run();
    });
  }

  @Test
  void topics() {
    forEachSeed(seed -> {
      TopicFaultsTest.Run run = new TopicFaultsTest.Run(seed, PRINTED);
      shape(run.world, seed, FIELD);
      run.run();
    });
  }

  @Test
  void overlay() {
    forEachSeed(seed -> {
      Set<Fault> faults = EnumSet.allOf(Fault.class);
      OverlayScenario scenario =
          new OverlayScenario(seed, 5, faults, Duration.ofSeconds(20), PRINTED);
      shape(scenario.world(), seed, FIELD);
      scenario.run(share -> {});
    });
  }

  @Test
  void collections() {
    forEachSeed(seed -> {
      SharedScenario scenario = new SharedScenario(seed, PRINTED);
      shape(scenario.world(), seed, FIELD);
      scenario.run();
    });
  }

  @Test
  void deployments() {
    forEachSeed(seed -> {
      DeploymentScenario scenario = new DeploymentScenario(seed, PRINTED);
      shape(scenario.world(), seed, DATA_CENTER);
      scenario.run();
    });
  }

  @Test
  void locks() {
    forEachSeed(seed -> {
      LockScenario scenario = new LockScenario(seed, PRINTED);
      shape(scenario.deployment().world(), seed, DATA_CENTER);
      scenario.run();
    });
  }

  @Test
  void shards() {
    forEachSeed(seed -> {
      ShardScenario scenario = new ShardScenario(seed, PRINTED);
      shape(scenario.world(), seed, DATA_CENTER);
      scenario.run();
    });
  }

  private static void shape(World world, long seed, Range range) {
    shapeEachSecond(world, new SplittableRandom(seed).split(), range, new HashSet<>());
  }

  /** Shapes the links of new hosts, and each other link about once a minute. */
  private static void shapeEachSecond(
      World world, SplittableRandom random, Range range, Set<String> shaped) {
    for (String host : world.nodes()) {
      if (shaped.add(host) || random.nextInt(60) == 0) {
        shape(world.bottlenecks().uplink(host), random, range);
        shape(world.bottlenecks().downlink(host), random, range);
      }
    }
    world.eventQueue().after(1_000_000_000, () -> shapeEachSecond(world, random, range, shaped));
  }

  private static void shape(Bottleneck link, SplittableRandom random, Range range) {
    double rate =
        range.leastRate()
            * StrictMath.pow(1e9 / range.leastRate(), random.nextDouble() * random.nextDouble());
    link.setRate((long) rate);
    link.setBuffer(16_000 + random.nextLong((long) rate / 8));
    link.setDelay(
        Duration.ofNanos((long) (random.nextDouble() * range.longestDelayMillis() * 1e6)));
    link.setLoss(random.nextInt(3) == 0 ? random.nextDouble() * range.mostLoss() : 0);
  }

  private static void forEachSeed(LongConsumer run) {
    if (ONLY_SEED != null) {
      run.accept(ONLY_SEED);
      return;
    }
    List<String> failures = new ArrayList<>();
    for (long seed = Seeds.FIRST; seed < Seeds.FIRST + SEEDS && failures.size() < 10; seed++) {
      try {
        run.accept(seed);
      } catch (AssertionError | RuntimeException e) {
        failures.add("-Dstarling.seed=" + seed + ": " + e);
      }
    }
    assertEquals("", String.join("\n", failures));
  }
}
