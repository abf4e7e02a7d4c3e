package dev.starling.core.link;

import java.util.function.LongToIntFunction;

/**
 * Lets urgent messages pass a window that is full or paused, as long as they are few. So they do
 * not suffer while the link finds out that a delay is not its own. A flood uses the allowance up,
 * and gets it back when it has ended.
 */
final class Allowance {
  /** Longer than the gaps of a flood that waits for answers. */
  private static final long RESTORED_NANOS = 2_000_000_000;

  private boolean usedUp;
  private long sinceNanos;
  private long waitedNanos;

  Allowance(long nowNanos) {
    waitedNanos = nowNanos - RESTORED_NANOS;
  }

  /**
   * Returns whether a message may leave for which the window has no room.
   *
   * @param allowedBytes what may be under way, by the nanoseconds since the first such message
   */
  boolean permits(long nowNanos, long underWayBytes, LongToIntFunction allowedBytes) {
    if (nowNanos - waitedNanos >= RESTORED_NANOS) {
      usedUp = false;
      sinceNanos = nowNanos;
    }
    usedUp = usedUp || underWayBytes >= allowedBytes.applyAsInt(nowNanos - sinceNanos);
    waitedNanos = nowNanos;
    return !usedUp;
  }
}
