package dev.starling.core.dial;

import java.util.random.RandomGenerator;

/** Why a node is dialed. Among the dials that are due, an earlier reason goes first. */
enum Reason {
  /** The program asks for it. */
  REQUESTED(32, 0, 0),
  /** A steady connection to a member has just ended. A refusal would prove its death. */
  LOST(32, 0, 0),
  /** A heartbeat, or the end of an outage, suggests that it is back. */
  RETURNED(32, 0, 0),
  /** Its connection has no socket, and the first attempt to resume it has failed. */
  INTERRUPTED(32, 0.5, 0.5),
  /** Its connection does not answer. */
  SILENT(8, 0.5, 0.5),
  /** It shows when an outage ends; see {@link Outages}. The pause counts from a dial's start. */
  SENTINEL(32, 0.5, 2),
  MEMBER(32, 0.5, 60),
  /** This node has none of its bases, and one that is back may be unable to dial it. */
  BASE(28, 0.5, 10),
  /** It was lost with many others. Dials into a partition hang, and all succeed when it heals. */
  GROUP(8, 0.5, 60),
  /** A member that has long been out of reach. The limit bounds what dead ones cost. */
  ABSENT(2, 0.5, 60),
  /** A forgotten member that no strategy would find again. */
  REMEMBERED(2, 0.5, 300),
  /** Anybody on the network can make up names, so these leave some dials to the others. */
  STRANGER(28, 0.5, 60),
  /** A configured host that was a leaf. It may be a seed whose wrong setting has been corrected. */
  LEAF(8, 600, 600);

  /** How many dials for this reason may be under way. */
  final int maxDials;

  final long firstPauseNanos;
  final long longestPauseNanos;

  Reason(int maxDials, double firstPauseSeconds, double longestPauseSeconds) {
    this.maxDials = maxDials;
    this.firstPauseNanos = (long) (firstPauseSeconds * 1e9);
    this.longestPauseNanos = (long) (longestPauseSeconds * 1e9);
  }

  /** Returns 50 to 100 % of a pause that doubles with each earlier attempt. */
  long pauseNanos(int earlierAttempts, RandomGenerator random) {
    long nanos = Math.min(firstPauseNanos << Math.min(earlierAttempts, 16), longestPauseNanos);
    return nanos / 2 + random.nextLong(nanos / 2 + 1);
  }

  /** Returns whether it holds for a single dial, whatever else is known of the node. */
  boolean isSingle() {
    return this == REQUESTED || this == LOST || this == RETURNED || this == LEAF;
  }

  /** Returns whether the dial seeks a new socket for a connection that still exists. */
  boolean resumes() {
    return this == INTERRUPTED || this == SILENT;
  }
}
