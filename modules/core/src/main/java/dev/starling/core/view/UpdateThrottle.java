package dev.starling.core.view;

import dev.starling.core.port.MemberGap;
import dev.starling.core.port.Now;

/**
 * Limits how often a node searches for paths, since each search takes time for every member. News
 * of a single failure passes quickly. If changes keep arriving, more of them are combined.
 *
 * <p>Source: the back-off of link-state protocols, RFC 8405.
 */
final class UpdateThrottle {
  private static final MemberGap SHORT = new MemberGap(5_000_000, 50_000);
  private static final MemberGap LONG = new MemberGap(100_000_000, 50_000);

  /** The number of short gaps that are allowed after a quiet time. */
  private static final int BURST = 10;

  /** News must cross several links before the slow nodes stop waiting for it. */
  private static final int UPDATES_IN_PATIENCE = 5;

  private long nextNanos;

  /** How much longer a slow node waits. */
  private long slowNanos;

  /** When the next update would be allowed if all recent gaps had been long. */
  private long steadyNanos;

  UpdateThrottle(Now now) {
    nextNanos = now.nanos();
    steadyNanos = now.nanos();
  }

  long untilAllowedNanos(Now now, boolean hasLostLink) {
    return nextNanos + (hasLostLink ? 0 : slowNanos) - now.nanos();
  }

  void allowNow(Now now) {
    slowNanos = 0;
    nextNanos = now.nanos();
  }

  /**
   * An update has run.
   *
   * @param patienceNanos positive on a slow node, where more changes share the messages of an
   *     update
   */
  void handleUpdate(Now now, int members, boolean growing, long patienceNanos) {
    long longGapNanos = LONG.gapNanos(members);
    long untilSteadyNanos =
        Math.min(Math.max(steadyNanos - now.nanos(), -BURST * longGapNanos), 0) + longGapNanos;
    slowNanos = patienceNanos / UPDATES_IN_PATIENCE;
    steadyNanos = now.nanos() + untilSteadyNanos;
    nextNanos =
        now.nanos()
            + (growing ? longGapNanos : Math.max(SHORT.gapNanos(members), untilSteadyNanos));
  }
}
