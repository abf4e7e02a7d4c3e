package dev.starling.swarm.internal.lock;

/**
 * A lease that was open when its node began to stop, and whether its holder watches it.
 * Thread-safe.
 */
public final class LeaseAtStop {
  private final HeldLease lease;
  private volatile boolean polled;
  private volatile boolean asked;
  private volatile boolean overdue;

  LeaseAtStop(HeldLease lease) {
    this.lease = lease;
  }

  /** The calling thread checks whether the lease is current. */
  void handlePolled() {
    polled = true;
  }

  /** Returns the {@link System#nanoTime} at which the program has requested the lock. */
  public long requestedNanos() {
    return lease.requestedNanos;
  }

  /** Returns whether the holder would notice a request to finish. */
  public boolean isWatched() {
    return polled || lease.hasListeners();
  }

  void handleAsked() {
    asked = true;
  }

  /** Returns whether the stopping node has asked the holder to finish. */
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
