package dev.starling.testkit.leaves;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs random histories of {@link ClockScenario}. A single one prints its steps if it fails. */
@Tag("full")
class ClockFaultsTest {
  private static final long FIRST = Long.getLong("starling.firstSeed", 1);
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 500 : 4);

  @Test
  void lifetimesAndTheOrderOfWritesFollowTheTrueTime() {
    Map<String, Integer> seen = new TreeMap<>();
    Map<Long, String> failures = new TreeMap<>();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      ClockScenario scenario = new ClockScenario(seed, what -> seen.merge(what, 1, Integer::sum));
      try {
        scenario.run();
      } catch (AssertionError | RuntimeException e) {
        failures.put(seed, e + "\n" + (SEEDS == 1 ? String.join("\n", scenario.steps()) : ""));
      }
    }
    System.out.println("clocks: " + seen);
    assertEquals(Map.of(), failures, "by seed");
    assertTrue(
        SEEDS == 1 || seen.keySet().containsAll(Set.of("expired", "in time")), seen.toString());
  }
}
