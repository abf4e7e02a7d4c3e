package dev.starling.testkit.restricted;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random histories of {@link RestrictedScenario} and {@link LossScenario}. A single one prints
 * its steps if it fails.
 */
@Tag("full")
class RestrictedFaultsTest {
  private static final long FIRST = Long.getLong("starling.firstSeed", 1);
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 500 : 6);

  private record History(Runnable run, List<?> steps) {}

  @Test
  void nothingForbiddenPassesAndNoWriteIsLostUntold() {
    run(
        (seed, seen) -> {
          RestrictedScenario scenario = new RestrictedScenario(seed, seen);
          return new History(scenario::run, scenario.steps);
        },
        Set.of("kept", "replaced", "removed"));
  }

  @Test
  void lostHistoryErasesAndRevivesOnlyWhatItHadChanged() {
    run(
        (seed, seen) -> {
          LossScenario scenario = new LossScenario(seed, seen);
          return new History(scenario::run, scenario.steps);
        },
        Set.of("dead base", "restore", "conversion", "stayed removed"));
  }

  private static void run(
      BiFunction<Long, Consumer<String>, History> histories, Set<String> needed) {
    Map<String, Integer> seen = new TreeMap<>();
    Map<Long, String> failures = new TreeMap<>();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      History history = histories.apply(seed, what -> seen.merge(what, 1, Integer::sum));
      try {
        history.run().run();
      } catch (AssertionError | RuntimeException e) {
        if (SEEDS == 1) {
          history.steps().forEach(System.out::println);
          throw e;
        }
        failures.put(seed, e + "\n");
      }
    }
    System.out.println("restricted leaves: " + seen);
    assertEquals(Map.of(), failures, "by seed");
    assertTrue(SEEDS == 1 || seen.keySet().containsAll(needed), seen.toString());
  }
}
