package dev.starling.simulator.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.simulator.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of {@link LinkChecker} and {@link LinkScenario} hold on random links. */
@Tag("full")
class LinkFaultsTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 1_000 : 3);

  @Test
  void criticalMessagesArriveInTimeAndDataConverge() {
    Long only = Long.getLong("starling.seed");
    Map<String, List<Long>> seedsByRule = new TreeMap<>();
    for (long seed :
        (only == null ? LongStream.range(Seeds.FIRST, Seeds.FIRST + SEEDS) : LongStream.of(only))
            .toArray()) {
      run(seed, only != null)
          .forEach((rule, problem) -> {
            System.out.println("seed " + seed + ": " + rule + ": " + problem);
            seedsByRule.computeIfAbsent(rule, key -> new ArrayList<>()).add(seed);
          });
    }
    assertTrue(
        seedsByRule.isEmpty(), () -> "to print the steps: -Dstarling.seed=N; " + seedsByRule);
  }

  @ParameterizedTest
  @ValueSource(longs = {415, 880})
  @Tag("long")
  void furtherHistoriesKeepTheRules(long seed) {
    assertEquals(Map.of(), run(seed, false));
  }

  @Test
  void sameSeedGivesSameRun() {
    RandomLinks first = new RandomLinks(2, true, false);
    RandomLinks second = new RandomLinks(2, true, false);

    assertEquals(first.run(), second.run());
    assertEquals(first.fingerprint(), second.fingerprint());
  }

  private static Map<String, String> run(long seed, boolean printed) {
    try {
      return new RandomLinks(seed, seed % 2 == 0, printed).run();
    } catch (AssertionError | RuntimeException e) {
      if (printed) {
        throw e;
      }
      return Map.of("failure", e.toString());
    }
  }
}
