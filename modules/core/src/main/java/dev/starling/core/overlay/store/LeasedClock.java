package dev.starling.core.overlay.store;

import dev.starling.core.message.Stamps;
import dev.starling.crdt.HybridClock;
import java.util.List;

/** Keeps the timestamps of writes within what their leases allow. */
final class LeasedClock {
  private int lowered;

  /**
   * Returns the timestamp of a write. If two leases leave no common one, it stays below the
   * successor of one that has ended, and otherwise above the predecessors of all.
   *
   * @param replaced the highest timestamp among the writes that it replaces
   */
  long next(HybridClock clock, List<Tenure> tenures, long replaced) {
    if (tenures.isEmpty()) {
      return clock.nextAfter(replaced);
    }
    long floor = 0;
    for (Tenure tenure : tenures) {
      floor = Math.max(floor, tenure.allowed().floor());
    }
    long ceiling = Long.MAX_VALUE;
    for (Tenure tenure : tenures) {
      long own = tenure.allowed().ceiling();
      ceiling = Math.min(ceiling, tenure.hasEnded() ? own : Math.max(own, floor));
    }
    for (Tenure tenure : tenures) {
      if (ceiling < Math.min(tenure.firstFloor(), tenure.allowed().floor())) {
        tenure.spoil();
      }
    }
    long stamp = clock.nextAfter(Math.max(replaced, floor));
    if (stamp < ceiling) {
      return stamp;
    }
    do {
      lowered = (lowered + 1) % Stamps.ROOM;
    } while (ceiling + lowered == replaced);
    return ceiling + lowered;
  }
}
