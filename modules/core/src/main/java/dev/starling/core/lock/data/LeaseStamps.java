package dev.starling.core.lock.data;

import static dev.starling.core.lock.table.LockTable.NANOS_PER_MILLI;

import dev.starling.core.lock.table.LockTable;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.Stamps;
import dev.starling.core.overlay.Copies;
import dev.starling.core.port.Now;
import dev.starling.crdt.HybridClock;

/**
 * Gives out the {@link Stamps} of one term, from the swarm's time, which is a median of clocks.
 *
 * <p><b>Invariant: a floor is above all earlier floors, and above the ceiling of each lease that
 * has ended without a release.</b> A ceiling lies at most one lease of the commander ahead, and not
 * beyond the end of its own lease. So time alone sees to that, unless a lease is cut short or the
 * clocks go back. The next commander has other clocks, and begins above the reservation in the
 * table.
 */
public final class LeaseStamps {
  /** If the median goes back by more, only the floors stay ahead of it. */
  private static final long BOUND = HybridClock.stamp(HybridClock.DEFAULT_BOUND_MILLIS, 0);

  private final Copies copies;
  private final long leaseNanos;

  /** The last reading of the median that was not behind the time of this term. */
  private long base;

  private long baseNanos;
  private long nextFloor;

  public LeaseStamps(Now now, Copies copies, long leaseNanos) {
    this.copies = copies;
    this.leaseNanos = leaseNanos;
    this.baseNanos = now.nanos();
  }

  /** Converts a duration to a difference of timestamps. */
  static long span(long nanos) {
    return HybridClock.stamp(nanos / NANOS_PER_MILLI, 0);
  }

  private static long ahead(long validMillis, long leaseNanos) {
    return span(Math.min(Math.max(0, validMillis - 2) * NANOS_PER_MILLI, leaseNanos));
  }

  /** If the median goes back, this time goes on as slowly as a holder counts, until they meet. */
  private long time(Now now) {
    long median = copies.swarmStamp(now);
    long continued = base + span((now.nanos() - baseNanos) / 11 * 10);
    if (continued - median > BOUND) {
      stayAbove(continued + leaseSpan());
    } else if (continued > median) {
      return continued;
    }
    base = median;
    baseNanos = now.nanos();
    return median;
  }

  /** Earlier leases may have had timestamps below this one. */
  public void stayAbove(long stamp) {
    nextFloor = Math.max(nextFloor, stamp);
  }

  /** Returns the lease of the commander as a difference of timestamps. */
  public long leaseSpan() {
    return span(leaseNanos);
  }

  public long nextFloor() {
    return nextFloor;
  }

  public long leaseNanos() {
    return leaseNanos;
  }

  /** Returns a timestamp above those of the next grant. */
  public long bound(Now now) {
    return Math.max(time(now) + leaseSpan(), nextFloor) + Stamps.ROOM;
  }

  /** Returns the timestamps for a grant or a renewal. */
  public Stamps next(Now now, long validMillis) {
    long time = time(now);
    long floor = Math.max(time, nextFloor);
    nextFloor = floor + Stamps.ROOM;
    return new Stamps(floor, Math.max(floor, time + ahead(validMillis, leaseNanos)));
  }

  /** A lease will end after that time, and no longer when its holder was told. */
  public void handleCutShort(Now now, long leftMillis) {
    if (LockTable.withoutMargin(leftMillis) * NANOS_PER_MILLI < leaseNanos) {
      stayAbove(time(now) + leaseSpan());
    }
  }

  /**
   * Returns the timestamps of an answer. If it has none, the holder derives them from its median.
   *
   * @param tookNanos the time since the request was sent
   */
  static Stamps accept(Answer answer, long median, long tookNanos, long leaseNanos) {
    long asked = Math.max(0, median - span(tookNanos));
    Stamps given = answer.stamps();
    return given == null
        ? new Stamps(asked, asked + ahead(answer.validMillis(), leaseNanos))
        : given;
  }
}
