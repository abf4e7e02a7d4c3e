package dev.starling.core.lock.data;

import dev.starling.core.lock.table.LockTable;
import dev.starling.core.lock.table.Replication;
import dev.starling.core.message.Stamps;
import dev.starling.core.port.Now;

/**
 * Reserves the timestamps of the jobs of one term in the table of locks, so that the jobs of the
 * next commander begin above them, whatever the clocks show.
 */
public final class JobStamps {
  private final Replication replication;
  private final LockTable table;
  private final LeaseStamps stamps;

  /** 0 until the table is recovered. */
  private long floor;

  private long dueNanos;

  public JobStamps(Replication replication, LockTable table, LeaseStamps stamps) {
    this.replication = replication;
    this.table = table;
    this.stamps = stamps;
  }

  /**
   * Keeps the reservation between one and two leases ahead of the time. It does not wait for a
   * write, which would be held back and then be seen twice.
   */
  void reserve(Now now, long time) {
    dueNanos = now.nanos() + stamps.leaseNanos() / 4;
    // A paused commander can get the table of its successor before it notices the end of its term.
    if (!replication.isRecovered() || table.term() > replication.term) {
      return;
    }
    if (floor == 0) {
      stamps.stayAbove(table.reserved());
      floor = stamps.next(now, 0).floor();
    }
    long lease = stamps.leaseSpan();
    long needed = Math.max(time + lease, floor + 2 * Stamps.ROOM);
    // A floor that is ahead gets no lease on top, or quick handovers would add up.
    if (replication.reserve(now, needed, Math.max(Stamps.ROOM, time + 2 * lease - needed))) {
      replication.update(now);
    }
  }

  /** Returns a timestamp above those of all earlier jobs; 0 while that is unknown. */
  long floor() {
    return floor;
  }

  /** Returns the highest ceiling that the reservation of a majority covers. */
  long limit() {
    return replication.confirmedReserved() - Stamps.ROOM;
  }

  long untilNextNanos(Now now) {
    return floor == 0 ? Long.MAX_VALUE : dueNanos - now.nanos();
  }
}
