package dev.starling.swarm.internal.lock;

import java.util.function.BooleanSupplier;

/**
 * A lease that was open when its node began to stop, and who has looked at it since. Thread-safe.
 */
public final class LeaseAtStop {
  private final HeldLease lease;
  private final BooleanSupplier isInHandler;
  private volatile boolean polled;
  private volatile boolean polledByHandler;
  private volatile boolean asked;
  private volatile boolean overdue;

  LeaseAtStop(HeldLease lease, BooleanSupplier isInHandler) {
    this.lease = lease;
    this.isInHandler = isInHandler;
  }

  /** The calling thread checks whether the lease is current. */
  void handlePolled() {
    polled = true;
    if (!polledByHandler && isInHandler.getAsBoolean()) {
      polledByHandler = true;
    }
  }

  /** Returns the {@link System#nanoTime} at which the program has requested the lock. */
  public long requestedNanos() {
    return lease.requestedNanos;
  }

  /** Returns whether a handler, subscriber or function relies on it. */
  public boolean isPolledByHandler() {
    return polledByHandler;
  }

  /** Returns whether the holder would notice a request to finish. */
  public boolean isWatched() {
    return polled || lease.hasListeners();
  }

  /** Asks the holder to finish, unless the lease has a maximum time. The lock stays taken. */
  public void askToFinish() {
    lease.askToFinish();
  }

  void handleAsked() {
    asked = true;
  }

  /** Returns whether the holder has been asked to finish, here or by the handover. */
  public boolean isAsked() {
    return asked;
  }

  /** Sets whether the node has waited long enough for it. Returns whether that is a change. */
  public boolean setOverdue(boolean next) {
    boolean before = overdue;
    overdue = next;
    return next != before;
  }

  boolean isOverdue() {
    return overdue;
  }
}
