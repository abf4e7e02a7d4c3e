package dev.starling.swarm.internal;

import dev.starling.swarm.internal.events.Unfinished;
import dev.starling.swarm.internal.lock.LeaseAtStop;
import java.util.List;

/**
 * Lets the wait for the leases that were open at the beginning of a stop run beside the {@link
 * Drain}, instead of after it. Times are the nanoseconds for which the stop has waited in all.
 * Thread-safe.
 *
 * <p>Two kinds of holders have their whole time after the drain: one that watches its lease, and a
 * handler or function that may be using it. The drain asks no holder to finish unless it blocks a
 * handler, because the messages that wait may need its lease.
 */
final class OpenLeases {
  private final NodeParts parts;
  private final long budgetNanos;
  private final List<LeaseAtStop> ofProgram;
  private final List<LeaseAtStop> ofBeamNodes;

  /** The calls and publications that were being handled at the beginning. */
  private final Unfinished begun;

  /** Notes what is open now. Holders have {@code budgetNanos} to close it. */
  OpenLeases(NodeParts parts, ExposedFunctions functions, long budgetNanos) {
    this.parts = parts;
    this.budgetNanos = budgetNanos;
    this.ofProgram = parts.views.locks.beginStop();
    this.ofBeamNodes = parts.beamViews.locks.beginStop();
    this.begun = Unfinished.anyOf(List.of(functions.unfinished(), parts.views.topics.running()));
  }

  /**
   * Marks the leases whose time is over, and returns whether a mark has changed. Call it only after
   * the handover has asked all holders to finish.
   */
  synchronized boolean markOverdue(long drainedNanos, long sinceDrainNanos) {
    long waitedNanos = drainedNanos + sinceDrainNanos;
    if (waitedNanos < budgetNanos) {
      return false;
    }
    boolean changed = false;
    boolean isBusy = begun.remains();
    for (LeaseAtStop lease : ofProgram) {
      long givenNanos = lease.isAsked() && lease.isWatched() ? sinceDrainNanos : waitedNanos;
      changed |= lease.setOverdue(givenNanos >= budgetNanos && !isBusy && !mayBeOfHandler(lease));
    }
    for (LeaseAtStop lease : ofBeamNodes) {
      // A process has half of the time after its exit signal, which follows the drain.
      changed |= lease.setOverdue(sinceDrainNanos >= budgetNanos / 2);
    }
    return changed;
  }

  /** Compares times instead of threads, because a handler may let another thread take its lock. */
  private boolean mayBeOfHandler(LeaseAtStop lease) {
    return parts.inbox.runsSince(lease.requestedNanos());
  }
}
