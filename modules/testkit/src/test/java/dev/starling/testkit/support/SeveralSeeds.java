package dev.starling.testkit.support;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** Judges bounds that some seeds miss. The ordinary assertions of a story hold for each seed. */
public final class SeveralSeeds {
  private final long first = Long.getLong("starling.seed", 7);
  private final int count;
  private final int mostMisses;
  private final Map<Long, String> misses = new TreeMap<>();
  private long seed;

  private SeveralSeeds(int count, int mostMisses) {
    this.count = count;
    this.mostMisses = mostMisses;
  }

  /**
   * For bounds that one seed of a hundred misses. A harmless change of the code then fails the test
   * once in 1,700 times, and one after which half of the seeds miss fails it in two of three.
   */
  public static SeveralSeeds allButOneOfFour() {
    return new SeveralSeeds(4, 1);
  }

  /** For bounds that one seed of ten misses. A harmless change then fails once in 1,100 times. */
  public static SeveralSeeds medianOfNine() {
    return new SeveralSeeds(9, 4);
  }

  /** Runs a story until enough seeds have kept the bounds, and in the long form with each seed. */
  public void judge(LongConsumer story) {
    misses.clear();
    int needed = Boolean.getBoolean("starling.long") ? count : count - mostMisses;
    for (seed = first; seed < first + count && seed - first - misses.size() < needed; seed++) {
      try {
        story.accept(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e, e);
      }
    }
    assertTrue(misses.size() <= mostMisses, () -> "these seeds miss a bound: " + misses);
  }

  /** Notes whether the present seed keeps a bound. */
  public void expect(boolean isKept, String figure) {
    if (!isKept) {
      misses.merge(seed, figure, (earlier, next) -> earlier + "; " + next);
    }
  }

  /** Returns the figures of the missed bounds, by seed. */
  public Map<Long, String> misses() {
    return misses;
  }
}
