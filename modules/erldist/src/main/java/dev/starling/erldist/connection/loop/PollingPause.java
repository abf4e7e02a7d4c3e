package dev.starling.erldist.connection.loop;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Suspends polling while other threads need the processor. A polling thread that yields to them
 * waits for a whole time slice, whereas a sleeping thread runs as soon as it is woken.
 *
 * <p>An isolated slow yield is ignored, because a garbage collection can cause it.
 *
 * <p>Thread-safe. All times are nanoseconds of a monotonic clock.
 */
final class PollingPause {
  /** A yield that takes this long has given a time slice to another thread. */
  private static final long SLOW_YIELD_NANOS = 1_000_000;

  /**
   * The pause is this many times as long as the slow yield, which limits the share of lost time.
   */
  private static final int FACTOR = 20;

  private static final long MAX_NANOS = 1_000_000_000;

  /** A slow yield is ignored if at least this many consecutive fast yields preceded it. */
  static final int ENOUGH_FAST_YIELDS = 100;

  private final AtomicInteger fastYields = new AtomicInteger();
  private volatile long endNanos;

  /** Starts without a pause. */
  PollingPause(long nowNanos) {
    this.endNanos = nowNanos;
  }

  /** Returns whether threads may poll. */
  boolean isOver(long nowNanos) {
    return nowNanos - endNanos >= 0;
  }

  /** Records a yield between two polls. Starts a pause if slow yields are frequent. */
  void yielded(long fromNanos, long untilNanos) {
    long tookNanos = untilNanos - fromNanos;
    if (tookNanos < SLOW_YIELD_NANOS) {
      if (fastYields.get() < ENOUGH_FAST_YIELDS) {
        fastYields.incrementAndGet();
      }
    } else if (fastYields.getAndSet(0) < ENOUGH_FAST_YIELDS) {
      endNanos = untilNanos + Math.min(FACTOR * tookNanos, MAX_NANOS);
    }
  }
}
