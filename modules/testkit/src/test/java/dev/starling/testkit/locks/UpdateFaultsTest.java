package dev.starling.testkit.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Under aimed faults, an update counts or its writer is told, and the work goes on. */
@Tag("full")
class UpdateFaultsTest {
  private static final long FIRST = Long.getLong("starling.firstSeed", 0);
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 300 : 12);

  @Test
  void noUpdateThatCountsIsLost() {
    String only = System.getProperty("starling.trouble");
    List<UpdateScenario.Trouble> troubles =
        only == null
            ? List.of(UpdateScenario.Trouble.values())
            : List.of(UpdateScenario.Trouble.valueOf(only));
    List<String> failures = new ArrayList<>();
    Map<UpdateChecker.Excuse, Integer> excuses = new TreeMap<>();
    long counted = 0;
    long replayed = 0;
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      UpdateScenario scenario = new UpdateScenario(seed);
      try {
        scenario.run(troubles);
      } catch (AssertionError | RuntimeException e) {
        failures.add("-Dstarling.firstSeed=" + seed + ": " + e);
      }
      replayed += scenario.book.history.confirmed();
      counted += scenario.checker.counted();
      scenario.checker.excuses().forEach(excuse -> excuses.merge(excuse, 1, Integer::sum));
    }
    System.out.printf(
        "updates: %,d seeds, %,d fail, %,d updates count, excused: %s%n",
        SEEDS, failures.size(), counted, excuses);
    assertEquals("", String.join("\n", failures));
    assertTrue(counted > 50L * SEEDS);
    assertTrue(replayed > 50L * SEEDS);
  }

  @Test
  void theGuideStatesEachExcuse() throws IOException {
    String guide = Files.readString(Path.of("../../docs/guides/locks.md")).replaceAll("\\s+", " ");
    for (UpdateChecker.Excuse excuse : UpdateChecker.Excuse.values()) {
      assertTrue(guide.contains(excuse.sentence), excuse.sentence);
    }
  }
}
