package dev.starling.core.overlay.store;

import dev.starling.core.port.Now;
import dev.starling.crdt.HybridClock;

/**
 * The timestamps that a lease allows since its last renewal.
 *
 * @param floor see {@link dev.starling.core.message.Stamps}, also for the ceiling
 * @param time the time of the grantor at {@code nanos} of {@link Now#elapsedNanos}, or a little
 *     more
 * @param end the timestamp at which the lease ends without a further renewal
 * @param lead how far the timestamps of other writers can be ahead of the time
 */
public record Allowance(long floor, long ceiling, long time, long nanos, long end, long lead) {
  /** Creates the timestamps of a lease whose end the data need not show. */
  public Allowance(long floor, long ceiling, long time, long nanos) {
    this(floor, ceiling, time, nanos, Long.MAX_VALUE, 0);
  }

  /** A renewal does not shorten a lease. */
  public Allowance renewing(Allowance before) {
    return new Allowance(floor, ceiling, time, nanos, Math.max(end, before.end), lead);
  }

  /** Returns whether a write with this timestamp shows that the lease is over. */
  boolean isOvertakenBy(Now now, long stamp) {
    return stamp > end && stamp > timeAt(now) + lead;
  }

  /** Returns for how long a write gets its true time without a further renewal. */
  long untilCeilingNanos(Now now) {
    return (HybridClock.millisOf(ceiling) - HybridClock.millisOf(timeAt(now)) - 1) * 1_000_000;
  }

  long timeAt(Now now) {
    return time + HybridClock.stamp((now.elapsedNanos() - nanos) / 1_000_000, 0);
  }
}
