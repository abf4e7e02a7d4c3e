package dev.starling.swarm.internal.beam;

import java.util.concurrent.TimeUnit;

/** The time in which others get the shards of a BEAM process whose work keeps failing. */
final class ShardRest {
  private static final long MIN_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(4);

  private boolean resting;
  private long lengthNanos;
  private long endNanos;

  /** Begins or prolongs a rest. One that soon follows another is twice as long. */
  void begin(long nowNanos) {
    if (!resting) {
      boolean again = lengthNanos > 0 && nowNanos - endNanos < MAX_NANOS;
      lengthNanos = again ? Math.min(2 * lengthNanos, MAX_NANOS) : MIN_NANOS;
    }
    resting = true;
    endNanos = nowNanos + lengthNanos;
  }

  /** Returns true, once, when the rest is over. */
  boolean endIfDue(long nowNanos) {
    boolean due = resting && nowNanos - endNanos >= 0;
    resting &= !due;
    return due;
  }
}
