package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.Stamps;
import dev.starling.core.port.Now;
import dev.starling.core.time.SwarmTime;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.Replica;
import dev.starling.crdt.Write;
import java.util.List;

/**
 * Gives writes their timestamps. These only choose among concurrent writes, since dots tell what a
 * write replaces. So the clock does not follow the timestamps that it receives, and a node whose
 * clock is ahead does not decide between the writes of two others.
 */
final class WriteClock {
  private final SwarmTime time;
  private HybridClock clock;
  private long wallMillis;

  private boolean resumed;

  /** Whether leaves had set the time at the last reading. Timestamps go back when that ends. */
  private boolean restsOnLeaves;

  private long stampsAhead;
  private int lowered;

  WriteClock(Replica self, SwarmTime time) {
    this.time = time;
    this.clock = HybridClock.of(self, () -> wallMillis);
  }

  /** Reads the time, and sets the timestamps back if they turn out to be ahead. */
  void read(Now now, CausalStore<OverlayKey, Value.Dictionary> store) {
    wallMillis = time.millisForWrites(now);
    boolean confirmed = time.certainty(now) == SwarmTime.Certainty.CONFIRMED;
    boolean restedOnLeaves = restsOnLeaves;
    restsOnLeaves = time.restsOnLeaves(now);
    if (!resumed) {
      resumed = true;
      store.forEach(this::resumeAfter);
    }
    if (isFarAhead(clock.last())
        && (wallMillis < now.epochMillis() || restedOnLeaves || confirmed)) {
      clock = HybridClock.of(clock.replica(), () -> wallMillis);
    }
  }

  /** The timestamps of this node's earlier incarnations count no matter how far ahead they are. */
  private void resumeAfter(Write<OverlayKey, Value.Dictionary> stored) {
    if (LeaderWriters.homeOf(stored.dot().replica()).equals(clock.replica().node())) {
      clock.resumeAfter(stored.stamp());
    } else {
      countIfAhead(stored);
    }
  }

  private boolean isFarAhead(long stamp) {
    return HybridClock.millisOf(stamp) - wallMillis > clock.boundMillis();
  }

  void countIfAhead(Write<OverlayKey, Value.Dictionary> received) {
    if (received.stamp() > clock.last() && isFarAhead(received.stamp())) {
      stampsAhead++;
    }
  }

  long stampsAhead() {
    return stampsAhead;
  }

  /** Returns the time of the last reading. */
  long wallMillis() {
    return wallMillis;
  }

  /** All further writes get a higher timestamp, unless that is too far ahead. */
  void stayAbove(long stamp) {
    clock.observe(stamp);
  }

  /**
   * Returns the timestamp of a write. If two leases leave no common one, it stays below the
   * successor of one that has ended, and otherwise above the predecessors of all.
   *
   * @param replaced the highest timestamp among the writes that it replaces
   */
  long next(List<WriteGuard> writeGuards, long replaced) {
    if (writeGuards.isEmpty()) {
      return above(clock.next(), replaced);
    }
    long floor = 0;
    for (WriteGuard writeGuard : writeGuards) {
      floor = Math.max(floor, writeGuard.floor());
    }
    long ceiling = Long.MAX_VALUE;
    for (WriteGuard writeGuard : writeGuards) {
      long own = writeGuard.ceiling();
      ceiling = Math.min(ceiling, writeGuard.hasEnded() ? own : Math.max(own, floor));
    }
    for (WriteGuard writeGuard : writeGuards) {
      if (ceiling < Math.min(writeGuard.firstFloor(), writeGuard.floor())) {
        writeGuard.spoil();
      }
    }
    long stamp = above(clock.nextAfter(floor), replaced);
    if (stamp < ceiling) {
      return stamp;
    }
    do {
      lowered = (lowered + 1) % Stamps.ROOM;
    } while (ceiling + lowered == replaced);
    return ceiling + lowered;
  }

  private static long above(long stamp, long replaced) {
    return Math.max(stamp, Math.min(replaced + 1, HybridClock.MAX_STAMP));
  }
}
