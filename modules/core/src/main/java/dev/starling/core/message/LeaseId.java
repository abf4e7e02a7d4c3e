package dev.starling.core.message;

/**
 * Names a lease to the leader, which can tell whether it lasts.
 *
 * @param number the claim of a lock or of a participant in shards; the term of a job
 * @param shard 0 unless it is that of a shard
 */
public record LeaseId(Kind kind, long number, int shard) {
  /** The most leases that one atomic write names. */
  public static final int MAX_OF_A_WRITE = 64;

  /** The order is part of the protocol. */
  public enum Kind {
    LOCK,
    SHARD,
    JOB
  }
}
