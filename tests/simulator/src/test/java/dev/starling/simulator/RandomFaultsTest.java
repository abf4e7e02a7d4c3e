package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.simulator.scenario.RandomFaults;
import dev.starling.testkit.world.World;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Under all faults, the health monitor of each node follows the rules. Afterwards all nodes see
 * each other.
 */
@Tag("full")
class RandomFaultsTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 3_000 : 12);

  @Test
  @Tag("smoke")
  void allNodesAreConnectedAfterFaults() {
    Long one = Long.getLong("starling.seed");
    if (one != null) {
      run(one, true);
      return;
    }
    for (long seed = Seeds.FIRST; seed < Seeds.FIRST + SEEDS; seed++) {
      try {
        run(seed, false);
      } catch (AssertionError | RuntimeException failed) {
        throw new AssertionError(
            "seed "
                + seed
                + "; to print its steps: mvn -pl tests/simulator -am test -Dtest=RandomFaultsTest"
                + " -Dsurefire.failIfNoSpecifiedTests=false -Dstarling.seed="
                + seed,
            failed);
      }
    }
  }

  @Test
  void sameSeedGivesSameRun() {
    String before = "";
    for (long seed = 0; seed < 3; seed++) {
      String first = fingerprint(seed);
      assertEquals(first, fingerprint(seed), "seed " + seed);
      assertNotEquals(before, first);
      before = first;
    }
  }

  private static String fingerprint(long seed) {
    RandomFaults faults = new RandomFaults(seed, false);
    faults.run();
    return faults.world().trace().fingerprint();
  }

  private static void run(long seed, boolean printed) {
    RandomFaults faults = new RandomFaults(seed, printed);
    faults.run();
    World world = faults.world();
    assertTrue(
        world.advanceUntil(world::isFullyConnected, RandomFaults.HEALED_WITHIN),
        () -> "not all nodes are connected: " + world.missingLinks());
  }
}
