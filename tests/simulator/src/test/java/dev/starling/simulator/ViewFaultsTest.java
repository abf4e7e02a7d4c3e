package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.view.ViewConfig;
import dev.starling.simulator.scenario.CommsScenario;
import dev.starling.simulator.scenario.RandomFaults;
import dev.starling.simulator.scenario.SharedScenario;
import dev.starling.simulator.scenario.TopologyScenario;
import dev.starling.testkit.scenario.Fault;
import dev.starling.testkit.scenario.OverlayScenario;
import dev.starling.testkit.world.ElectionBug;
import dev.starling.testkit.world.World;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the random scenarios of all protocols with partial views. Each node has only two neighbors,
 * so that a few faults break all paths. In every fourth run, one node connects to all others.
 */
@Tag("full")
class ViewFaultsTest {
  private static final boolean LONG = Boolean.getBoolean("starling.long");
  private static final int SEEDS = Integer.getInteger("starling.seeds", LONG ? 500 : 1);
  private static final @Nullable Long ONLY_SEED = Long.getLong("starling.seed");
  private static final boolean PRINTED = ONLY_SEED != null;
  private static final Set<Fault> FAULTS = EnumSet.allOf(Fault.class);
  private static final Duration LENGTH = Duration.ofMinutes(1);

  @Test
  void health() {
    forEachSeed(seed -> {
      RandomFaults scenario = new RandomFaults(seed, PRINTED);
      World world = scenario.world();
      run(seed, world, scenario::run);
      assertTrue(
          world.advanceUntil(world::isFullyConnected, RandomFaults.HEALED_WITHIN),
          () -> world.missingLinks().toString());
    });
  }

  @Test
  void elections() {
    forEachSeed(seed -> {
      TopologyScenario scenario = new TopologyScenario(seed, PRINTED, ElectionBug.NONE);
      run(seed, scenario.world(), scenario::run);
    });
  }

  @Test
  void messages() {
    forEachSeed(seed -> {
      CommsScenario scenario = new CommsScenario(seed, nodes(seed), FAULTS, LENGTH, PRINTED);
      run(seed, scenario.world(), scenario::run);
    });
  }

  @Test
  void overlay() {
    forEachSeed(seed -> {
      OverlayScenario scenario = new OverlayScenario(seed, nodes(seed), FAULTS, LENGTH, PRINTED);
      run(seed, scenario.world(), () -> scenario.run(share -> {}));
    });
  }

  @Test
  void sharedData() {
    forEachSeed(seed -> {
      SharedScenario scenario = new SharedScenario(seed, PRINTED);
      run(seed, scenario.world(), scenario::run);
    });
  }

  private static int nodes(long seed) {
    return 5 + (int) (seed % 5);
  }

  private static void run(long seed, World world, Runnable scenario) {
    world.setViews(
        node -> seed % 4 == 3 && node.equals("n1") ? ViewConfig.OFF : new ViewConfig(2, 1));
    scenario.run();
  }

  private static void forEachSeed(LongConsumer test) {
    LongStream seeds =
        ONLY_SEED == null
            ? LongStream.range(Seeds.FIRST, Seeds.FIRST + SEEDS)
            : LongStream.of(ONLY_SEED);
    seeds.forEach(seed -> {
      try {
        test.accept(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("to print the steps: -Dstarling.seed=" + seed, e);
      }
    });
  }
}
