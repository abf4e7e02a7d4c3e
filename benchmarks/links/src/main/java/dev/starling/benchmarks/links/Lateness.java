package dev.starling.benchmarks.links;

import java.util.Arrays;

/** Counts how late something was, in whole milliseconds up to 10 s. Thread-safe. */
final class Lateness {
  private final long[] counts = new long[10_001];

  synchronized void add(long nanos) {
    counts[(int) Math.max(0, Math.min(counts.length - 1, (nanos + 999_999) / 1_000_000))]++;
  }

  synchronized void clear() {
    Arrays.fill(counts, 0);
  }

  /** Returns the time that this share of the cases, 0 to 1, has not exceeded. */
  synchronized int millis(double share) {
    double left = share * Arrays.stream(counts).sum();
    int millis = 0;
    for (left -= counts[0]; left > 0; left -= counts[millis]) {
      millis++;
    }
    return millis;
  }
}
