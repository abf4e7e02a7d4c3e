package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.simulator.scenario.GrantScenario;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Through deployments and faults, each holder reads what earlier holders have written. */
@Tag("full")
class GrantFaultsTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 10_000 : 10);

  @Test
  void eachHolderReadsTheWritesOfEarlierOnes() {
    Long one = Long.getLong("starling.seed");
    if (one != null) {
      new GrantScenario(one, true, true).run();
      return;
    }
    List<String> failures = new ArrayList<>();
    long reads = 0;
    long excused = 0;
    long forgiven = 0;
    long needless = 0;
    for (long seed = Seeds.FIRST; seed < Seeds.FIRST + SEEDS; seed++) {
      GrantScenario scenario = new GrantScenario(seed, false, true);
      try {
        scenario.run();
      } catch (AssertionError | RuntimeException e) {
        failures.add("-Dstarling.seed=" + seed + ": " + e);
      }
      if (scenario.needlessTerms() > 0) {
        failures.add("-Dstarling.seed=" + seed + ": the restart of a follower began a term");
      }
      reads += scenario.checker().reads();
      excused += scenario.checker().excused();
      forgiven += scenario.checker().forgiven();
      needless += scenario.needlessTerms();
    }
    System.out.printf(
        "grants: %,d seeds, %,d reads, %,d writes lost with their nodes, %,d unchecked after"
            + " a lost majority, %,d needless terms%n",
        SEEDS, reads, excused, forgiven, needless);
    assertEquals("", String.join("\n", failures));
    assertTrue(reads > SEEDS);
  }

  @Test
  void checkerNoticesGrantsWithoutData() {
    AssertionError found =
        assertThrows(
            AssertionError.class,
            () -> {
              for (long seed = 0; seed < 10; seed++) {
                new GrantScenario(seed, false, false).run();
              }
            });
    assertTrue(found.getMessage().contains("without the write"), found.getMessage());
  }
}
