package dev.starling.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random histories of {@link RestrictedScenario}. A single one prints its steps if it fails.
 */
@Tag("full")
class RestrictedFaultsTest {
  private static final long FIRST = Long.getLong("starling.firstSeed", 1);
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 500 : 6);

  @Test
  void nothingForbiddenPassesAndNoWriteIsLostUntold() {
    Map<String, Integer> seen = new TreeMap<>();
    Map<Long, String> failures = new TreeMap<>();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      RestrictedScenario scenario =
          new RestrictedScenario(seed, what -> seen.merge(what, 1, Integer::sum));
      try {
        scenario.run();
      } catch (AssertionError | RuntimeException e) {
        if (SEEDS == 1) {
          scenario.steps.forEach(System.out::println);
          throw e;
        }
        failures.put(seed, e + "\n");
      }
    }
    System.out.println("restricted leaves: " + seen);
    assertEquals(Map.of(), failures, "by seed");
    assertTrue(
        SEEDS == 1 || seen.keySet().containsAll(Set.of("kept", "replaced", "removed")),
        seen.toString());
  }
}
