package dev.starling.testkit.durable;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link DurableScenario} with many seeds. */
@Tag("full")
class DurableFaultsTest {
  private static final long FIRST = Long.getLong("starling.firstSeed", 1);
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 300 : 4);
  private static final List<String> KINDS =
      List.of(
          "map",
          "set",
          "counter",
          "overlay",
          "all",
          "leaf",
          "restricted leaf",
          "removal",
          "removal by a restricted leaf",
          "read under a lock",
          "write under a lock",
          "other voters",
          "other voters while some lag");

  @Test
  void noConfirmedWriteIsLost() {
    List<String> failures = new ArrayList<>();
    Map<String, Integer> counts = new TreeMap<>();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      String option = "-Dstarling.firstSeed=" + seed + ": ";
      DurableScenario scenario = new DurableScenario(seed, true);
      try {
        scenario.run();
      } catch (AssertionError | RuntimeException e) {
        failures.add(option + e);
      }
      failures.addAll(findings(option, scenario));
      scenario.counts.forEach((kind, count) -> counts.merge(kind, count, Integer::sum));
    }
    System.out.printf("durable acks: %,d seeds, %s%n", SEEDS, counts);
    assertEquals("", String.join("\n", failures));
    assertTrue(counts.values().stream().mapToInt(count -> count).sum() > 30 * SEEDS);
    for (String kind : KINDS) {
      assertTrue(SEEDS < 8 || counts.getOrDefault(kind, 0) >= SEEDS / 2, kind + " in " + counts);
    }
    // Of three power cuts in each seed. With all disks, the check for losses would show little.
    assertTrue(SEEDS < 8 || counts.getOrDefault("start without a voter", 0) >= SEEDS);
  }

  /** Of four seeds, two have lock traffic, and two have the setting. */
  @Test
  void overlappingStallsLeaveACommander() {
    List<String> failures = new ArrayList<>();
    int changes = 0;
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      String option = "-Dstarling.firstSeed=" + seed + ": ";
      boolean durableAcks = seed % 4 < 2;
      DurableScenario scenario = new DurableScenario(seed, durableAcks);
      try {
        scenario.runOverlappingStalls(seed % 2 == 0);
      } catch (AssertionError | RuntimeException e) {
        failures.add(option + e);
      }
      if (durableAcks) {
        failures.addAll(findings(option, scenario));
      }
      changes += scenario.counts.getOrDefault("other voters", 0);
    }
    assertEquals("", String.join("\n", failures));
    assertTrue(SEEDS < 8 || changes >= SEEDS, changes + " changes of the voters");
  }

  private static List<String> findings(String option, DurableScenario scenario) {
    List<String> all = new ArrayList<>();
    scenario.unstored.forEach(what -> all.add(option + "not stored: " + what));
    scenario.weakened.forEach(what -> all.add(option + "weakened: " + what));
    scenario.lost.forEach(what -> all.add(option + "lost: " + what));
    return all;
  }

  @Test
  void bothChecksFailWithoutTheSetting() {
    int seeds = 0;
    boolean unstored = false;
    boolean lost = false;
    while (!(unstored && lost) && seeds < 20) {
      DurableScenario scenario = new DurableScenario(++seeds, false);
      scenario.run();
      unstored |= !scenario.unstored.isEmpty();
      lost |= !scenario.lost.isEmpty();
    }
    assertTrue(unstored);
    assertTrue(lost);
  }
}
