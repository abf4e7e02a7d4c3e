package dev.starling.swarm.internal;

import dev.starling.swarm.internal.events.SerialRunner;
import dev.starling.swarm.internal.events.Unfinished;
import dev.starling.swarm.internal.lock.LeaseAtStop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets the wait for the leases that were open at the beginning of a stop run beside the {@link
 * Drain}, instead of after it. Times are the nanoseconds for which the stop has waited in all.
 * Thread-safe.
 *
 * <p>Two kinds of holders keep their whole time. One that watches its lease has it from the request
 * to finish. A handler or function that may be using the lease has it from the end of the drain.
 */
final class OpenLeases {
  private final NodeParts parts;
  private final long budgetNanos;
  private final List<LeaseAtStop> ofProgram;
  private final List<LeaseAtStop> ofBeamNodes;

  /** The calls and publications that were being handled at the beginning. */
  private final Unfinished begun;

  private final Map<LeaseAtStop, Long> askedAtNanos = new HashMap<>();

  /** Notes what is open now. Holders have {@code budgetNanos} to close it. */
  OpenLeases(NodeParts parts, ExposedFunctions functions, long budgetNanos) {
    this.parts = parts;
    this.budgetNanos = budgetNanos;
    this.ofProgram = parts.views.locks.beginStop(OpenLeases::isInHandler);
    this.ofBeamNodes = parts.beamViews.locks.beginStop(() -> false);
    this.begun = Unfinished.anyOf(List.of(functions.unfinished(), parts.views.topics.running()));
  }

  /** Reads the stack, so that handling a message pays nothing for a stop that may come. */
  private static boolean isInHandler() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .map(StackWalker.StackFrame::getClassName)
                    .anyMatch(
                        name ->
                            name.equals(SerialRunner.class.getName())
                                || name.equals(ExposedFunctions.class.getName())));
  }

  /**
   * Asks holders to finish once the drain has taken half of its time. A short one disturbs none.
   */
  synchronized void handleDraining(long waitedNanos) {
    if (waitedNanos < budgetNanos / 2 || begun.remains()) {
      return;
    }
    for (LeaseAtStop lease : ofProgram) {
      if (lease.isWatched()
          && !lease.isPolledByHandler()
          && !mayBeOfHandler(lease)
          && askedAtNanos.putIfAbsent(lease, waitedNanos) == null) {
        lease.askToFinish();
      }
    }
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
      long fromNanos =
          lease.isAsked() && lease.isWatched() ? askedAtNanos.getOrDefault(lease, drainedNanos) : 0;
      changed |=
          lease.setOverdue(
              waitedNanos - fromNanos >= budgetNanos && !isBusy && !mayBeOfHandler(lease));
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
