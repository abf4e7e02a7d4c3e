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
  private long forgivenUntilNanos;

  Allowance(long nowNanos) {
    waitedNanos = nowNanos - RESTORED_NANOS;
  }

  /**
   * Returns whether a message may leave for which the window has no room.
   *
   * @param stalled whether receipts have stopped, as after a lost packet. A steady stream that
   *     meets its limit then only waits
   * @param allowedBytes what may be under way, by the nanoseconds since the first such message
   */
  boolean permits(
      long nowNanos, long underWayBytes, boolean stalled, LongToIntFunction allowedBytes) {
    if (nowNanos - waitedNanos >= RESTORED_NANOS) {
      usedUp = false;
      sinceNanos = nowNanos;
      forgivenUntilNanos = nowNanos;
    }
    boolean exceeds = underWayBytes >= allowedBytes.applyAsInt(nowNanos - sinceNanos);
    if (exceeds && stalled && nowNanos - forgivenUntilNanos >= RESTORED_NANOS) {
      forgivenUntilNanos = nowNanos + RESTORED_NANOS;
    }
    usedUp |= exceeds && nowNanos - forgivenUntilNanos >= 0;
    waitedNanos = nowNanos;
    return !usedUp && !exceeds;
  }
}
