package dev.starling.core.restricted.leaf;

import dev.starling.core.port.Now;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Follows the time of the base with the leaf's monotonic clock, so its own wall clock has no say.
 */
final class BaseClock {
  private static final long MAX_DELAY_NANOS = 2_000_000_000;

  private boolean askedAgain;

  /** The base's time at {@link #originNanos}; null before the first contact of this process. */
  private @Nullable Long originMillis;

  private long originNanos;

  /**
   * Returns whether to discard the first answer, because a fade may have held it up, and all
   * waiting writes would seem older by that time. Only once, since a link may always be so slow.
   */
  boolean asksAgain(long delayNanos) {
    boolean asks = !isKnown() && !askedAgain && delayNanos > MAX_DELAY_NANOS;
    askedAgain |= asks;
    return asks;
  }

  boolean isKnown() {
    return originMillis != null;
  }

  long millis(Now now) {
    return millisAt(now.elapsedNanos());
  }

  long millisAt(long elapsedNanos) {
    return Objects.requireNonNull(originMillis)
        + Math.floorDiv(elapsedNanos - originNanos, 1_000_000);
  }

  /** A message may have been on its way for any time, so it can only set the time forward. */
  void handleTold(Now now, long millis) {
    if (!isKnown() || millis(now) < millis) {
      set(now.elapsedNanos(), millis);
    }
  }

  /** An answer is no older than its request, so it can also show that the time is too late. */
  void handleAnswer(Now now, long millis, long askedNanos) {
    handleTold(now, millis);
    if (millisAt(askedNanos) > millis + 1) {
      set(askedNanos, millis);
    }
  }

  private void set(long nanos, long millis) {
    originNanos = nanos;
    originMillis = millis;
  }
}
