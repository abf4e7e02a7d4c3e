package dev.starling.core.time;

import dev.starling.core.port.MemberGap;
import dev.starling.core.port.Now;

/** Lets occasional work run at once, and steady work once in a gap, so that it forms batches. */
public final class Throttle {
  /** After a quiet time, so many runs need no gap. */
  private static final int BURST = 16;

  private final MemberGap gap;
  private boolean hasRun;
  private long allowedNanos;

  public Throttle(long gapNanos) {
    this.gap = new MemberGap(gapNanos, 0);
  }

  /** Returns the nanoseconds until the work may run; 0 or less if it may now. */
  public long untilNanos(Now now) {
    return hasRun ? allowedNanos - now.nanos() : Long.MIN_VALUE;
  }

  /** The work runs. */
  public void take(Now now) {
    long burstNanos = BURST * gap.leastNanos();
    allowedNanos =
        gap.nextNanos(now, hasRun ? allowedNanos : now.nanos() - burstNanos, burstNanos, 0);
    hasRun = true;
  }
}
