package dev.starling.testkit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link WatchScenario} with many seeds. */
@Tag("full")
class WatchFaultsTest {
  private static final long FIRST = Long.getLong("starling.firstSeed", 1);
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 300 : 10);

  @Test
  @Tag("smoke")
  void eachCopyEndsEqualToItsMap() {
    List<String> failures = new ArrayList<>();
    Map<String, Integer> counts = new TreeMap<>();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      String option = "-Dstarling.firstSeed=" + seed + ": ";
      WatchScenario scenario = new WatchScenario(seed);
      try {
        scenario.run().stream().limit(3).forEach(what -> failures.add(option + what));
      } catch (AssertionError | RuntimeException e) {
        failures.add(option + e);
      }
      scenario.counts.forEach((kind, count) -> counts.merge(kind, count, Integer::sum));
    }
    System.out.printf("watches: %,d seeds, %s%n", SEEDS, counts);
    assertEquals("", String.join("\n", failures));
    for (String kind :
        List.of(
            "refused write",
            "restore",
            "grants",
            "closed",
            "changes for SLOW",
            "changes for THROWS",
            "changes for WRITES",
            "changes on truck@fleet")) {
      assertTrue(SEEDS < 10 || counts.getOrDefault(kind, 0) >= SEEDS, kind + " in " + counts);
    }
  }
}
