package dev.starling.core.port;

import dev.starling.core.api.StoredLease;

/**
 * A store that keeps the commander's lease. Calls return immediately. Each has exactly one result,
 * which is a later input to the {@code LeaseElection}; the next call follows only after it.
 */
public interface LeasePort {
  /** Returns what the store is called in problems. */
  String name();

  /** Reads the latest version. */
  void read();

  /** Replaces the lease if the store still has {@code lease.version()}. */
  void write(StoredLease lease);
}
