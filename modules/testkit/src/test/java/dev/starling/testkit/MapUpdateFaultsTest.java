package dev.starling.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.starling.core.api.Quorum;
import dev.starling.testkit.MapUpdateScenario.Trouble;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link MapUpdateScenario} with many seeds. */
@Tag("full")
class MapUpdateFaultsTest {
  private static final long FIRST = Long.getLong("starling.firstSeed", 1);
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 100 : 10);
  private static final Quorum THREE = Quorum.majorityOf(3);

  @Test
  void eachUpdateCountsAsItsCallerWasTold() {
    List<String> failures = new ArrayList<>();
    Map<String, Integer> counts = new TreeMap<>();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      String option = "-Dstarling.firstSeed=" + seed + ": ";
      boolean durableAcks = seed % 2 == 0;
      MapUpdateScenario scenario = new MapUpdateScenario(seed, THREE, durableAcks);
      List<Trouble> troubles =
          Arrays.stream(Trouble.values())
              .filter(it -> durableAcks || it != Trouble.POWER_CUT)
              .toList();
      try {
        scenario.run(troubles).stream().limit(3).forEach(what -> failures.add(option + what));
      } catch (AssertionError | RuntimeException e) {
        failures.add(option + e);
      }
      scenario.checker.counts.forEach((kind, count) -> counts.merge(kind, count, Integer::sum));
    }
    System.out.printf("updates of a map: %,d seeds, %s%n", SEEDS, counts);
    assertEquals("", String.join("\n", failures));
    assertTrue(counts.getOrDefault("CONFIRMED present", 0) > 100 * SEEDS);
    for (String kind :
        List.of(
            "REFUSED unrun",
            "REFUSED absent",
            "UNKNOWN absent",
            "UNKNOWN present",
            "told of an unknown outcome")) {
      assertTrue(SEEDS < 10 || counts.containsKey(kind), kind + " in " + counts);
    }
  }

  @Test
  void theCheckerFindsWhatAPartitionLosesWithoutVoters() {
    assertFinds(Quorum.ONE, Trouble.PARTITION);
  }

  @Test
  void theCheckerFindsWhatAPowerCutLosesWithoutDurableAcks() {
    assertFinds(THREE, Trouble.POWER_CUT);
  }

  private static void assertFinds(Quorum quorum, Trouble trouble) {
    for (int seed = 1; seed <= 8; seed++) {
      List<String> found = new MapUpdateScenario(seed, quorum, false).run(List.of(trouble));
      if (found.stream().anyMatch(it -> it.contains("CONFIRMED"))) {
        return;
      }
    }
    fail("no confirmed update was lost");
  }
}
