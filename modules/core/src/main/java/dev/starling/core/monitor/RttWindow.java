package dev.starling.core.monitor;

import dev.starling.core.api.Rtt;
import java.util.Arrays;

/** The last {@link Rtt#KEPT} round-trip times of one node. */
final class RttWindow {
  /**
   * Initial capacity. The array grows on demand, since in a large swarm most nodes are rarely
   * pinged.
   */
  private static final int FIRST_SIZE = 4;

  private static final long[] NONE = {};
  private static final Rtt EMPTY = Rtt.of(NONE);

  private long[] ring = NONE;
  private int next;
  private int size;

  /** Bit n is set if the time that is n places before the last one is left out of the median. */
  private long superseded;

  /**
   * Adds a time.
   *
   * @param supersedes whether the time before it tells of a stall that is over, and not of the link
   */
  void add(long rttNanos, boolean supersedes) {
    superseded = (superseded | (supersedes ? 1 : 0)) << 1;
    if (next == ring.length) {
      ring = Arrays.copyOf(ring, Math.min(Math.max(2 * next, FIRST_SIZE), Rtt.KEPT));
    }
    ring[next] = rttNanos;
    next = (next + 1) % Rtt.KEPT;
    size = Math.min(size + 1, Rtt.KEPT);
  }

  boolean isEmpty() {
    return size == 0;
  }

  /** Returns the median of the last {@code most} round-trip times; -1 if there is none. */
  long medianNanos(int most) {
    long[] last = new long[Math.min(size, most)];
    int count = 0;
    for (int i = 0; i < size && count < last.length; i++) {
      if ((superseded >>> i & 1) == 0) {
        last[count++] = ring[(next - 1 - i + ring.length) % ring.length];
      }
    }
    Arrays.sort(last, 0, count);
    return count == 0 ? -1 : last[count / 2];
  }

  Rtt snapshot() {
    if (size == 0) {
      return EMPTY;
    }
    if (size < Rtt.KEPT) {
      return Rtt.of(Arrays.copyOf(ring, size));
    }
    long[] history = new long[size];
    System.arraycopy(ring, next, history, 0, size - next);
    System.arraycopy(ring, 0, history, size - next, next);
    return Rtt.of(history);
  }

  int size() {
    return size;
  }

  long leastNanos() {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < size; i++) {
      least = Math.min(least, ring[i]);
    }
    return least;
  }
}
