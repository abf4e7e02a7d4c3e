package dev.starling.core.topology;

import dev.starling.core.port.Now;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Holds the election timers: decides when this node may become a candidate. A vacancy is open while
 * neither this node nor a reachable member knows a commander. One is open when the node starts.
 */
final class Vacancy {
  /** The pause after a failed candidacy doubles at most this often. */
  private static final int MAX_DOUBLINGS = 5;

  private final LongSupplier timeoutNanos;
  private final RandomGenerator random;
  private boolean open = true;
  private long sinceNanos;

  /** When this node stops waiting for an elder before it votes; null until one was in the way. */
  private @Nullable Long anyCandidateNanos;

  /** When it stops waiting before it becomes a candidate itself. */
  private long takeOverNanos;

  /** The node does not become a candidate before this time. */
  private long nextCandidacyNanos;

  /** Number of failed candidacies since there was a commander. */
  private int failures;

  /**
   * Opens the first vacancy.
   *
   * @param timeoutNanos how long a candidate waits for votes
   */
  Vacancy(Now now, LongSupplier timeoutNanos, RandomGenerator random) {
    this.timeoutNanos = timeoutNanos;
    this.random = random;
    this.sinceNanos = now.nanos();
    this.nextCandidacyNanos = now.nanos();
  }

  /** Opens a vacancy, unless one is open. */
  void open(Now now) {
    if (!open) {
      open = true;
      sinceNanos = now.nanos();
      anyCandidateNanos = null;
      nextCandidacyNanos = now.nanos();
    }
  }

  void close() {
    open = false;
  }

  boolean isOpen() {
    return open;
  }

  /** Returns for how long there has been no commander; 0 if there is one. */
  long lengthNanos(Now now) {
    return open ? now.nanos() - sinceNanos : 0;
  }

  /**
   * Returns whether this node has waited for an elder for one election timeout, so that it may vote
   * for any candidate. The wait begins with the first call, since only then could the elder win.
   */
  boolean allowsAnyCandidate(Now now) {
    if (anyCandidateNanos == null) {
      long candidacyNanos = timeoutNanos.getAsLong();
      anyCandidateNanos = now.nanos() + candidacyNanos;
      takeOverNanos = anyCandidateNanos + random.nextLong(candidacyNanos / 2 + 1);
    }
    return now.nanos() - anyCandidateNanos >= 0;
  }

  /** Returns whether this node has waited for long enough to be a candidate before an elder. */
  boolean allowsTakeOver(Now now) {
    return allowsAnyCandidate(now) && now.nanos() - takeOverNanos >= 0;
  }

  /** No election is possible any more, so the elder gets the whole wait again. */
  void restartWaitForElder() {
    anyCandidateNanos = null;
  }

  /** Returns whether a vacancy is open, and the pause after the last candidacy has ended. */
  boolean allowsCandidacy(Now now) {
    return open && now.nanos() - nextCandidacyNanos >= 0;
  }

  /** This node has given up a term. It pauses for a random time that grows with each failure. */
  void backOff(Now now) {
    long candidacyNanos = timeoutNanos.getAsLong();
    long doubledNanos = (candidacyNanos / 20) << Math.min(failures++, MAX_DOUBLINGS);
    long meanNanos = Math.max(1, Math.min(candidacyNanos, doubledNanos));
    nextCandidacyNanos = now.nanos() + meanNanos / 2 + random.nextLong(meanNanos);
  }

  /** A node has won an election. */
  void resetBackOff() {
    failures = 0;
  }

  /** Returns the nanoseconds until the next wait ends; {@link Long#MAX_VALUE} if there is none. */
  long untilNextNanos(Now now) {
    long until = open ? untilNanos(now, nextCandidacyNanos) : Long.MAX_VALUE;
    if (open && anyCandidateNanos != null) {
      until = Math.min(until, untilNanos(now, anyCandidateNanos));
      until = Math.min(until, untilNanos(now, takeOverNanos));
    }
    return until;
  }

  private static long untilNanos(Now now, long atNanos) {
    return atNanos - now.nanos() > 0 ? atNanos - now.nanos() : Long.MAX_VALUE;
  }
}
