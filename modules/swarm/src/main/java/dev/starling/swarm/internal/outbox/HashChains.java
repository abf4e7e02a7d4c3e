package dev.starling.swarm.internal.outbox;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Finds the positions of a queue by a hash, with 8 bytes for each. As in zlib's window, a position
 * links to the one before it in its bucket, so the oldest are forgotten without any unlinking.
 */
final class HashChains {
  private static final int BUCKETS = 4_096;
  private static final int PAGE_POSITIONS = 1_024;

  /** The newest position of each bucket. Empty until it is needed. */
  private long[] newest = new long[0];

  /** For each position, its hash in the high half, and its distance from the one before, or 0. */
  private final List<long[]> pages = new ArrayList<>();

  /** The position at which the first page begins. */
  private long start;

  /** Adds a position above all others, and forgets those below {@code first}, which is positive. */
  void add(int hash, long position, long first) {
    if (newest.length == 0) {
      newest = new long[BUCKETS];
    }
    while (!pages.isEmpty() && start + PAGE_POSITIONS <= first) {
      pages.remove(0);
      start += PAGE_POSITIONS;
    }
    start = pages.isEmpty() ? position : start;
    int offset = (int) (position - start);
    while (pages.size() <= offset / PAGE_POSITIONS) {
      pages.add(new long[PAGE_POSITIONS]);
    }
    long before = newest[hash & (BUCKETS - 1)];
    newest[hash & (BUCKETS - 1)] = position;
    pages.get(offset / PAGE_POSITIONS)[offset % PAGE_POSITIONS] =
        ((long) hash << 32) | (before < first ? 0 : position - before);
  }

  /** Returns the newest position from {@code first} on that has a hash and matches; else 0. */
  long find(int hash, long first, LongPredicate matches) {
    long position = newest.length == 0 ? 0 : newest[hash & (BUCKETS - 1)];
    while (position >= first) {
      int offset = (int) (position - start);
      long entry = pages.get(offset / PAGE_POSITIONS)[offset % PAGE_POSITIONS];
      if ((int) (entry >> 32) == hash && matches.test(position)) {
        return position;
      }
      position = (int) entry == 0 ? 0 : position - (int) entry;
    }
    return 0;
  }
}
