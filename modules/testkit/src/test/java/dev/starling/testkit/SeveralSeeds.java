package dev.starling.testkit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Judges bounds that a few seeds of a hundred miss: all but one of four seeds must keep them.
 *
 * <p>If one seed of a hundred misses, the test fails once in 1,700 shifts of its runs. If half of
 * them do, it fails in two of three. Ordinary assertions of the story hold for each seed.
 */
final class SeveralSeeds {
  private static final long FIRST = Long.getLong("starling.seed", 7);
  private static final int COUNT = 4;

  private final Map<Long, String> misses = new TreeMap<>();
  private long seed;

  /** Runs a story with each seed. */
  void judge(LongConsumer story) {
    misses.clear();
    for (seed = FIRST; seed < FIRST + COUNT; seed++) {
      try {
        story.accept(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e, e);
      }
    }
    assertTrue(misses.size() <= 1, () -> "these seeds miss a bound: " + misses);
  }

  /** Notes whether the present seed keeps a bound. */
  void expect(boolean isKept, String figure) {
    if (!isKept) {
      misses.merge(seed, figure, (first, next) -> first + "; " + next);
    }
  }

  /** Returns the figures of the missed bounds, by seed. */
  Map<Long, String> misses() {
    return misses;
  }
}
