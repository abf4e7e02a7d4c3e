package dev.starling.swarm.internal.host;

import dev.starling.swarm.Lease;

/** A lease that a leaving node reports as lost, and still renews until it is closed. */
public interface Exclusive {
  /** Returns whether nobody else can have the lock yet. */
  boolean isExclusive();

  /** The same for any lease. */
  static boolean holds(Lease lease) {
    return lease instanceof Exclusive own ? own.isExclusive() : lease.isCurrent();
  }
}
