package dev.starling.core.time;

import java.util.Arrays;

/** What some clocks have shown at the same moment, in milliseconds and in ascending order. */
final class Clocks {
  private long[] sorted = new long[4];
  private int size;

  void add(long millis) {
    if (size == sorted.length) {
      sorted = Arrays.copyOf(sorted, 2 * size);
    }
    int found = Arrays.binarySearch(sorted, 0, size, millis);
    int at = found < 0 ? -found - 1 : found;
    System.arraycopy(sorted, at, sorted, at + 1, size++ - at);
    sorted[at] = millis;
  }

  int size() {
    return size;
  }

  long latest() {
    return sorted[size - 1];
  }

  long secondLatest() {
    return sorted[size - 2];
  }

  /** Of two middle clocks, returns the one that is nearer to a time. */
  long median(long nearMillis) {
    return nearer(sorted[(size - 1) / 2], sorted[size / 2], nearMillis);
  }

  long nearest(long millis) {
    long nearest = sorted[0];
    for (int i = 1; i < size; i++) {
      nearest = nearer(nearest, sorted[i], millis);
    }
    return nearest;
  }

  private static long nearer(long a, long b, long to) {
    return Math.abs(a - to) <= Math.abs(b - to) ? a : b;
  }

  int agreeingWith(long millis) {
    int count = 0;
    for (int i = 0; i < size; i++) {
      count += SwarmTime.agree(sorted[i], millis) ? 1 : 0;
    }
    return count;
  }

  /** Returns whether most of the clocks, and at least two, agree with a time. */
  boolean confirm(long millis) {
    return agreeingWith(millis) > Math.max(1, size / 2);
  }
}
