package dev.starling.core.monitor;

import java.util.Arrays;

/** The last {@value #KEPT} pings to one node and their results. */
final class PingLog {
  static final int KEPT = 60;
  static final long LOST_AFTER_NANOS = 5_000_000_000L;
  static final long UNKNOWN = -1;

  private enum Result {
    /** Not answered yet. Counts as lost after {@link #LOST_AFTER_NANOS}. */
    OPEN,
    ANSWERED,
    /** Answered too late, or the connection has closed. */
    LOST
  }

  /**
   * Initial capacity. Arrays grow on demand, since in a large swarm most nodes are rarely pinged.
   */
  private static final int FIRST_SIZE = 4;

  private static final long[] NONE = {};
  private static final Result[] NO_RESULTS = {};

  private long[] sequences = NONE;
  private long[] sentNanos = NONE;
  private Result[] results = NO_RESULTS;
  private int next;
  private int size;

  /**
   * How many of the kept pings are open or lost. Mostly none, and the loss then needs no search.
   */
  private int unanswered;

  void sent(long sequence, long nowNanos) {
    if (next == sequences.length) {
      int grown = Math.min(Math.max(2 * next, FIRST_SIZE), KEPT);
      sequences = Arrays.copyOf(sequences, grown);
      sentNanos = Arrays.copyOf(sentNanos, grown);
      results = Arrays.copyOf(results, grown);
    }
    unanswered += size < KEPT || results[next] == Result.ANSWERED ? 1 : 0;
    sequences[next] = sequence;
    sentNanos[next] = nowNanos;
    results[next] = Result.OPEN;
    next = (next + 1) % KEPT;
    size = Math.min(size + 1, KEPT);
  }

  /** Returns the round-trip time, or {@link #UNKNOWN} if no open ping has that sequence number. */
  long answered(long sequence, long nowNanos) {
    for (int age = 1; age <= size; age++) {
      int i = Math.floorMod(next - age, KEPT);
      if (sequences[i] == sequence && results[i] == Result.OPEN) {
        long rtt = nowNanos - sentNanos[i];
        results[i] = rtt < LOST_AFTER_NANOS ? Result.ANSWERED : Result.LOST;
        unanswered -= results[i] == Result.ANSWERED ? 1 : 0;
        return rtt;
      }
    }
    return UNKNOWN;
  }

  /** The connection has closed, so open pings are lost. */
  void abandon() {
    for (int i = 0; i < size; i++) {
      if (results[i] == Result.OPEN) {
        results[i] = Result.LOST;
      }
    }
  }

  /** Links are sampled just after a ping has left, so that one is usually open. */
  private boolean hasLostNone(long nowNanos) {
    int last = Math.floorMod(next - 1, KEPT);
    return unanswered == 0
        || (unanswered == 1
            && results[last] == Result.OPEN
            && nowNanos - sentNanos[last] < LOST_AFTER_NANOS);
  }

  /** Returns the share of lost pings among those that are decided, 0 to 1. */
  double loss(long nowNanos) {
    if (hasLostNone(nowNanos)) {
      return 0;
    }
    int lost = 0;
    int decided = 0;
    for (int i = 0; i < size; i++) {
      boolean overdue = nowNanos - sentNanos[i] >= LOST_AFTER_NANOS;
      if (results[i] != Result.OPEN || overdue) {
        decided++;
        if (results[i] != Result.ANSWERED) {
          lost++;
        }
      }
    }
    return decided == 0 ? 0 : (double) lost / decided;
  }

  /**
   * Like {@link #loss}, for the quality of the link as it is now: an outage that has ended counts
   * as one lost ping of {@value #KEPT}, however long it was.
   */
  double lossOfLink(long nowNanos) {
    if (hasLostNone(nowNanos)) {
      return 0;
    }
    int outages = 0;
    int lostInRow = 0;
    int decided = 0;
    for (int age = size; age > 0; age--) {
      int i = Math.floorMod(next - age, KEPT);
      if (results[i] == Result.ANSWERED) {
        decided++;
        outages += Math.min(lostInRow, 1);
        lostInRow = 0;
      } else if (results[i] == Result.LOST || nowNanos - sentNanos[i] >= LOST_AFTER_NANOS) {
        decided++;
        lostInRow++;
      }
    }
    return decided == 0 ? 0 : (double) outages / KEPT + (double) lostInRow / decided;
  }

  /** Returns whether a ping that was sent after {@code sinceNanos} is not answered yet. */
  boolean awaitsAnswer(long sinceNanos) {
    for (int i = 0; i < size; i++) {
      if (results[i] == Result.OPEN && sentNanos[i] - sinceNanos > 0) {
        return true;
      }
    }
    return false;
  }
}
