package dev.starling.core.monitor;

import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/**
 * Links of one node that are about equally narrow, and may therefore share a radio. No node can see
 * whether they do. It concludes that when the pings on most of them wait at once, and keeps to that
 * for a while, because the remedy removes the evidence. Then it lets go step by step.
 */
final class Channel {
  /** A shorter queue is a burst. */
  private static final long STANDING_NANOS = 3_000_000_000L;

  /** The traffic of users can also fill links that share nothing. */
  private static final long HOLD_AFTER_LOAD_NANOS = 120_000_000_000L;

  private static final long HOLD_NANOS = 3_600_000_000_000L;
  private static final long STEP_NANOS = 60_000_000_000L;
  private static final double STEP = 1.5;
  private static final int STEPS = 12;

  private static final long AFTER_JAM_NANOS = 20_000_000_000L;

  private @Nullable Long jammedNanos;

  /** Since when most pings wait; null if they do not. */
  private @Nullable Long queueSinceNanos;

  /** Until when the links count as one channel; null if they have never seemed to be one. */
  private @Nullable Long sharedUntilNanos;

  /**
   * Takes what the pings show.
   *
   * @param queued whether they wait on most links
   * @param loaded whether traffic of users may be the cause
   */
  void observe(Now now, boolean queued, boolean loaded) {
    if (!queued) {
      queueSinceNanos = null;
    } else if (queueSinceNanos == null) {
      queueSinceNanos = now.nanos();
    } else if (now.nanos() - queueSinceNanos >= STANDING_NANOS) {
      long untilNanos = now.nanos() + (loaded ? HOLD_AFTER_LOAD_NANOS : HOLD_NANOS);
      sharedUntilNanos =
          sharedUntilNanos == null ? untilNanos : WatchSchedule.later(sharedUntilNanos, untilNanos);
    }
  }

  /** Returns how far to assume that the links share their capacity, from 0 to 1. */
  double sharing(Now now) {
    if (sharedUntilNanos == null) {
      return 0;
    }
    long steps = Math.max(0, Math.floorDiv(now.nanos() - sharedUntilNanos, STEP_NANOS) + 1);
    return steps > STEPS ? 0 : StrictMath.pow(STEP, (double) -steps);
  }

  boolean wasJammedLately(Now now) {
    return jammedNanos != null && now.nanos() - jammedNanos < AFTER_JAM_NANOS;
  }

  void handleJam(Now now) {
    jammedNanos = now.nanos();
  }
}
