package dev.starling.core.overlay.store;

import dev.starling.core.port.Now;
import dev.starling.crdt.HybridClock;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Corrects the wall clock of this node by those of the other members. If it differs from the median
 * of all clocks by more than a bound, the median is used instead. The median includes this node's
 * clock. With an even number of clocks, the middle one nearer to this node's clock counts, so two
 * nodes that disagree each keep their own time.
 *
 * <p>Other clocks are stored relative to the monotonic clock of this node. So a jump of its own
 * wall clock is noticed immediately, and their order does not change as time passes.
 */
public final class WallClocks {
  private static final long BOUND_MILLIS = HybridClock.DEFAULT_BOUND_MILLIS;
  private static final long NANOS = 1_000_000;

  /** Maximum number of other clocks. That is enough for a good median. */
  static final int MAX_OTHERS = 64;

  /**
   * For each node, the time that its clock showed when this process started, in milliseconds since
   * the epoch. The most recently updated one comes last. Entries remain after a disconnect.
   */
  private final Map<String, Long> others = new LinkedHashMap<>();

  /** The same times, ascending. Only the first {@code others.size()} elements are used. */
  private final long[] sorted = new long[MAX_OTHERS + 1];

  private boolean started;
  private long originNanos;

  void update(Now now, String node, long clockMillis) {
    drop(node);
    if (others.size() == MAX_OTHERS) {
      drop(others.keySet().iterator().next());
    }
    long shown = clockMillis - sinceMillis(now);
    int at = place(shown);
    System.arraycopy(sorted, at, sorted, at + 1, others.size() - at);
    sorted[at] = shown;
    others.put(node, shown);
  }

  private void drop(String node) {
    Long shown = others.remove(node);
    if (shown != null) {
      int at = Arrays.binarySearch(sorted, 0, others.size() + 1, shown);
      System.arraycopy(sorted, at + 1, sorted, at, others.size() - at);
    }
  }

  /** Returns the corrected time, in milliseconds since the epoch. */
  public long millis(Now now) {
    long ahead = offsetMillis(now);
    return Math.abs(ahead) > BOUND_MILLIS ? now.epochMillis() + ahead : now.epochMillis();
  }

  /** Returns how far the median is ahead of this node's clock, in milliseconds. */
  public long offsetMillis(Now now) {
    long own = now.epochMillis() - sinceMillis(now);
    int ownPlace = place(own);
    int size = others.size() + 1;
    long upper = withOwn(own, ownPlace, size / 2) - own;
    long lower = withOwn(own, ownPlace, (size - 1) / 2) - own;
    return Math.abs(lower) <= Math.abs(upper) ? lower : upper;
  }

  /** Returns the clock at an index of all sorted clocks, including this node's. */
  private long withOwn(long own, int ownPlace, int index) {
    if (index == ownPlace) {
      return own;
    }
    return sorted[index < ownPlace ? index : index - 1];
  }

  private int place(long shown) {
    int at = Arrays.binarySearch(sorted, 0, others.size(), shown);
    return at < 0 ? -at - 1 : at;
  }

  private long sinceMillis(Now now) {
    if (!started) {
      started = true;
      originNanos = now.nanos();
    }
    return (now.nanos() - originNanos) / NANOS;
  }

  /**
   * Returns the median of the other clocks alone; empty if none is known, or two halves disagree.
   */
  public OptionalLong othersMillis(Now now) {
    return others.isEmpty()
            || sorted[others.size() / 2] - sorted[(others.size() - 1) / 2] > BOUND_MILLIS
        ? OptionalLong.empty()
        : OptionalLong.of(sorted[others.size() / 2] + sinceMillis(now));
  }
}
