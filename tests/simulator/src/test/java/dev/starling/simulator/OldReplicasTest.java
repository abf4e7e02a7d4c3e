package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.simulator.scenario.RestartScenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the data about earlier incarnations of a node is bounded, however often it restarts.
 */
@Tag("full")
class OldReplicasTest {
  private static final boolean LONG = Boolean.getBoolean("starling.long");
  private static final int RESTARTS = Integer.getInteger("starling.restarts", LONG ? 2_000 : 300);
  private static final int SEEDS = Integer.getInteger("starling.seeds", LONG ? 100 : 4);

  @Test
  @Tag("long")
  void versionVectorsStaySmallAfterManyRestarts() {
    RestartScenario scenario = new RestartScenario(1, RESTARTS, false, false);
    scenario.run();
    assertTrue(
        scenario.writeLog().log().size() > RESTARTS, "at least one write after each restart");
    System.out.printf(
        "restarts: %,d of one node of three in %,d min virtual, %,d operations,"
            + " at most %d entries in a vector%n",
        RESTARTS,
        scenario.world().nowNanos() / 60_000_000_000L,
        scenario.writeLog().log().size(),
        scenario.mostEntries());
  }

  @Test
  void noWriteIsLostAndNoRemovedValueReturnsUnderFaults() {
    Long one = Long.getLong("starling.seed");
    long from = one == null ? Seeds.FIRST : one;
    long to = one == null ? from + SEEDS : one + 1;
    long most = 0;
    for (long seed = from; seed < to; seed++) {
      RestartScenario scenario = new RestartScenario(seed, 60, true, one != null);
      try {
        scenario.run();
      } catch (AssertionError | RuntimeException failed) {
        throw new AssertionError("seed " + seed, failed);
      }
      most = Math.max(most, scenario.mostEntries());
    }
    System.out.printf(
        "restarts under faults: %d seeds, at most %d entries in a vector%n", to - from, most);
    assertTrue(most <= RestartScenario.MAX_ENTRIES);
  }

  @Test
  void sameSeedGivesSameRun() {
    assertEquals(fingerprint(), fingerprint());
  }

  private static String fingerprint() {
    RestartScenario scenario = new RestartScenario(3, 20, true, false);
    scenario.run();
    return scenario.world().trace().fingerprint();
  }
}
