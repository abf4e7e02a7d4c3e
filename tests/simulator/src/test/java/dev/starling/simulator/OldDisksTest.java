package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.starling.testkit.scenario.Fault;
import dev.starling.testkit.scenario.OverlayScenario;
import java.time.Duration;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

/**
 * Tests that scenarios in which nodes are off for up to a year find a planted rule that discards
 * data because of its age.
 */
class OldDisksTest {
  private static final int MAX_SEEDS = 50;

  @Test
  void findsThePlantedBug() {
    AssertionError found = null;
    int seeds = 0;
    while (found == null && seeds < MAX_SEEDS) {
      found = problem(seeds++);
    }
    assertNotNull(found, () -> "not found by " + MAX_SEEDS + " seeds");
    System.out.printf(
        "planted bug that discards old disks: found by seed %d: %s%n",
        seeds - 1, found.getMessage());
  }

  private static AssertionError problem(long seed) {
    OverlayScenario scenario =
        new OverlayScenario(seed, 4, EnumSet.of(Fault.STORAGE), Duration.ofSeconds(60), false);
    scenario.world().disks().plantForgettingOfOld();
    try {
      scenario.run(share -> {});
      return null;
    } catch (AssertionError e) {
      return e;
    }
  }
}
