package dev.starling.core.api;

import java.util.Arrays;
import java.util.Locale;

/**
 * Round-trip times of the last answered pings, with statistics, all in nanoseconds. Immutable. The
 * statistics are 0 if there is no measurement yet.
 */
public final class Rtt {
  /** Maximum number of round-trip times. */
  public static final int KEPT = 60;

  private final long[] history;

  private Rtt(long[] history) {
    this.history = history;
  }

  /**
   * Creates a history of round-trip times.
   *
   * @param history nanoseconds, oldest first, at most {@link #KEPT}
   * @throws IllegalArgumentException if there are more
   */
  public static Rtt of(long... history) {
    if (history.length > KEPT) {
      throw new IllegalArgumentException(
          "at most " + KEPT + " round-trip times, got " + history.length);
    }
    return new Rtt(history.clone());
  }

  /** Returns whether there is no measurement yet. */
  public boolean isEmpty() {
    return history.length == 0;
  }

  /** Returns a copy of the round-trip times, oldest first, at most {@link #KEPT}. */
  public long[] historyNanos() {
    return history.clone();
  }

  public long lastNanos() {
    return isEmpty() ? 0 : history[history.length - 1];
  }

  public long minNanos() {
    return Arrays.stream(history).min().orElse(0);
  }

  public long maxNanos() {
    return Arrays.stream(history).max().orElse(0);
  }

  public long averageNanos() {
    return isEmpty() ? 0 : Arrays.stream(history).sum() / history.length;
  }

  /** Returns the median, by the nearest-rank method. */
  public long p50Nanos() {
    return percentileNanos(50);
  }

  /** Returns the 99th percentile, by the nearest-rank method. */
  public long p99Nanos() {
    return percentileNanos(99);
  }

  /** Returns the mean absolute difference between consecutive round-trip times. */
  public long jitterNanos() {
    if (history.length < 2) {
      return 0;
    }
    long sum = 0;
    for (int i = 1; i < history.length; i++) {
      sum += Math.abs(history[i] - history[i - 1]);
    }
    return sum / (history.length - 1);
  }

  private long percentileNanos(int percent) {
    if (isEmpty()) {
      return 0;
    }
    // Sorted on demand: a history is created for each ping, but few are read.
    long[] sorted = history.clone();
    Arrays.sort(sorted);
    int rank = (sorted.length * percent + 99) / 100;
    return sorted[Math.max(rank, 1) - 1];
  }

  /** Returns the last and the average time in milliseconds, for people. */
  @Override
  public String toString() {
    return isEmpty()
        ? "Rtt[none]"
        : String.format(
            Locale.ROOT,
            "Rtt[last=%.3f ms, average=%.3f ms]",
            lastNanos() / 1e6,
            averageNanos() / 1e6);
  }
}
