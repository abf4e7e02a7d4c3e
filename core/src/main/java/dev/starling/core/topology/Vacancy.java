package dev.starling.core.topology;

import dev.starling.core.port.Now;
import java.util.random.RandomGenerator;

/**
 * Holds the election timers: decides when this node may become a candidate. A vacancy is open while
 * neither this node nor a reachable member knows a commander. One is open when the node starts.
 */
final class Vacancy {
  /** The pause after a failed candidacy doubles at most this often. */
  private static final int MAX_DOUBLINGS = 5;

  private final long candidacyNanos;
  private final long shortPauseNanos;
  private final RandomGenerator random;

  private boolean open = true;
  private long sinceNanos;

  /** After this time, the node may become a candidate even if a higher-ranked node is reachable. */
  private long takeOverNanos;

  /** The node does not become a candidate before this time. */
  private long nextCandidacyNanos;

  /** Number of failed candidacies since there was a commander. */
  private int failures;

  /**
   * Opens the first vacancy.
   *
   * @param candidacyNanos how long a candidate waits for votes
   */
  Vacancy(Now now, long candidacyNanos, RandomGenerator random) {
    this.candidacyNanos = candidacyNanos;
    this.shortPauseNanos = candidacyNanos / 20;
    this.random = random;
    this.sinceNanos = now.nanos();
    this.takeOverNanos = now.nanos();
    this.nextCandidacyNanos = now.nanos();
  }

  /** Opens a vacancy, unless one is open. */
  void open(Now now) {
    if (!open) {
      open = true;
      sinceNanos = now.nanos();
      takeOverNanos = now.nanos() + candidacyNanos + random.nextLong(candidacyNanos / 2 + 1);
      nextCandidacyNanos = now.nanos();
    }
  }

  void close() {
    open = false;
  }

  boolean isOpen() {
    return open;
  }

  /** Returns whether one election timeout has passed, so this node may vote for any candidate. */
  boolean allowsAnyCandidate(Now now) {
    return now.nanos() - sinceNanos >= candidacyNanos;
  }

  /** Returns whether a vacancy is open, and the pause after the last candidacy has ended. */
  boolean allowsCandidacy(Now now) {
    return open && now.nanos() - nextCandidacyNanos >= 0;
  }

  /** Returns whether this node has stopped waiting for higher-ranked nodes. */
  boolean allowsTakeOver(Now now) {
    return now.nanos() - takeOverNanos >= 0;
  }

  /** This node has given up a term. It pauses for a random time that grows with each failure. */
  void backOff(Now now) {
    long doubledNanos = shortPauseNanos << Math.min(failures++, MAX_DOUBLINGS);
    long meanNanos = Math.max(1, Math.min(candidacyNanos, doubledNanos));
    nextCandidacyNanos = now.nanos() + meanNanos / 2 + random.nextLong(meanNanos);
  }

  /** A node has won an election. */
  void resetBackOff() {
    failures = 0;
  }

  /**
   * This node has stopped commanding.
   *
   * @param forSuccessor whether it stepped down for a promoted node, which needs time to win
   */
  void steppedDown(Now now, boolean forSuccessor) {
    nextCandidacyNanos = now.nanos() + (forSuccessor ? 2 * candidacyNanos : shortPauseNanos);
  }

  /** Returns the nanoseconds until the next wait ends; {@link Long#MAX_VALUE} if there is none. */
  long untilNextNanos(Now now) {
    return open
        ? Math.min(untilNanos(now, nextCandidacyNanos), untilNanos(now, takeOverNanos))
        : Long.MAX_VALUE;
  }

  private static long untilNanos(Now now, long atNanos) {
    return atNanos - now.nanos() > 0 ? atNanos - now.nanos() : Long.MAX_VALUE;
  }
}
