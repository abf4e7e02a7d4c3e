package dev.starling.core.api;

import java.time.Duration;

/**
 * The commander's lease, as a store outside of the swarm keeps it. It contains no point in time: a
 * node takes a lease over when it has seen the same version for the whole duration.
 *
 * @param version assigned by the store, and different after each write; empty if the lease does not
 *     exist yet
 * @param holder identifies the process that holds the lease; empty if it is free
 * @param term the term of the last holder; 0 if it is not known
 * @param duration how long the holder counts on the lease after it began to write this version
 * @param locks the named locks of the swarm, up to 200 kB of text that the store keeps as it is
 */
public record StoredLease(
    String version, String holder, long term, Duration duration, String locks) {
  /** A lease that the store does not have. */
  public static final StoredLease ABSENT = new StoredLease("", "", 0, Duration.ZERO);

  /** Creates a lease of a swarm that has never granted a lock. */
  public StoredLease(String version, String holder, long term, Duration duration) {
    this(version, holder, term, duration, "");
  }

  /** Returns this lease as a store has it after a write. */
  public StoredLease withVersion(String assigned) {
    return new StoredLease(assigned, holder, term, duration, locks);
  }
}
