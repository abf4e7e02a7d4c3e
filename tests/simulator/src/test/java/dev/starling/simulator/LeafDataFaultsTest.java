package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.testkit.scenario.OverlayScenario;
import dev.starling.testkit.scenario.Simulation;
import dev.starling.testkit.world.FleetMode;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules of {@link OverlayFaultsTest}, with one to three bases and their leaves. */
@Tag("full")
class LeafDataFaultsTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 1_000 : 9);

  static LongStream seeds() {
    return LongStream.range(Seeds.FIRST, Seeds.FIRST + SEEDS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("smoke")
  void replicasConvergeWithoutLoss(long seed) {
    Simulation.Plan plan = OverlayFaultsTest.plan(seed);
    int leaves = plan.nodes() - 1 - (int) (seed % 3);
    OverlayScenario scenario =
        new OverlayScenario(seed, plan.nodes(), leaves, plan.faults(), plan.length(), SEEDS == 1);
    scenario.world().setSlices(FleetMode.of(seed));

    scenario.run(progress -> {});

    assertTrue(scenario.writeLog().isEqualEverywhere());
  }
}
