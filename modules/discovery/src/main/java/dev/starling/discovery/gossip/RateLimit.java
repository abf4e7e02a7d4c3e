package dev.starling.discovery.gossip;

import java.time.Duration;

/** Limits how often something happens per second. */
final class RateLimit {
  private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

  private final int perSecond;
  private long secondStartNanos;
  private int taken;

  RateLimit(int perSecond, long nowNanos) {
    this.perSecond = perSecond;
    secondStartNanos = nowNanos;
  }

  /** Takes one permit. Returns false if there is none left in this second. */
  boolean tryAcquire(long nowNanos) {
    if (nanosUntilAvailable(nowNanos) > 0) {
      return false;
    }
    taken++;
    return true;
  }

  /** Returns the nanoseconds until a permit is available; 0 if there is one now. */
  long nanosUntilAvailable(long nowNanos) {
    if (nowNanos - secondStartNanos >= SECOND_NANOS) {
      secondStartNanos = nowNanos;
      taken = 0;
    }
    return taken < perSecond ? 0 : SECOND_NANOS - (nowNanos - secondStartNanos);
  }
}
