package dev.starling.core.dial;

import dev.starling.core.dial.DialBudget.Need;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.monitor.WatchRing;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import java.util.Objects;
import java.util.random.RandomGenerator;

/** Chooses the reason and the time of a candidate's next dial, and says how much depends on it. */
final class DialPolicy {
  /**
   * Number of untried candidates that are dialed without a delay. If many nodes start at once, each
   * thus learns that the swarm is large before it opens connections that a partial view does not
   * need.
   */
  static final int UNTRIED_AT_ONCE = 2;

  /** Dials to dead hosts hold up a first dial for no longer than this. */
  static final long LONGEST_FIRST_DELAY_NANOS = 1_000_000_000;

  /** One connection to a lost group probably restores the paths to all of it within this time. */
  private static final long GROUP_PAUSE_NANOS = 2_000_000_000L;

  private final Candidates candidates;
  private final DialQueue queue;
  private final PeerView peers;
  private final MembershipView members;
  private final RandomGenerator random;

  DialPolicy(
      Candidates candidates,
      DialQueue queue,
      PeerView peers,
      MembershipView members,
      RandomGenerator random) {
    this.candidates = candidates;
    this.queue = queue;
    this.peers = peers;
    this.members = members;
    this.random = random;
  }

  /** Returns when the first dial to a new candidate is due, unless another dial ends before. */
  long firstDialNanos(Now now, String self, String node) {
    return now.nanos()
        + (candidates.hasUntried(UNTRIED_AT_ONCE) ? firstDelayNanos(self, node, random) : 0);
  }

  /** Of two nodes, one has the longer delay, so that they do not dial each other at once. */
  static long firstDelayNanos(String self, String other, RandomGenerator random) {
    boolean lowerFirst = (self.hashCode() + other.hashCode()) % 2 == 0;
    boolean dialsFirst = lowerFirst == (self.compareTo(other) < 0);
    return LONGEST_FIRST_DELAY_NANOS / (dialsFirst ? 2 : 1)
        - random.nextLong(LONGEST_FIRST_DELAY_NANOS / 4);
  }

  /** A candidate has connected, which can change the dials to others. */
  void handleConnected(Now now, Candidate candidate) {
    Outages.lostWith(candidate, candidates.unconnected()).forEach(other -> endPause(now, other));
    tryNextStranger(now, candidate);
    if (candidate.is(Candidate.Standing.LOST_IN_GROUP)) {
      queue.hold(Reason.GROUP, now.nanos() + GROUP_PAUSE_NANOS);
    }
    candidate.handleConnected(now);
  }

  void handleFailed(Now now, Candidate candidate, DialFailure failure) {
    tryNextStranger(now, candidate);
    candidate.attempts.handleFailed(failure);
    candidate.handleEnded();
    pause(now, candidate);
    // A leaf that has a base does not spend its data volume on finding a second one sooner.
    if ((peers.joinsMesh() || isAlone())
        && failure != DialFailure.STALLED
        && Outages.isSentinel(candidate, candidates, isAlone())) {
      long leftNanos =
          candidate.attempts.dialedNanos(now) + Reason.SENTINEL.longestPauseNanos - now.nanos();
      candidate.dialFor(
          Reason.SENTINEL, now.nanos() + Math.min(leftNanos, candidate.untilDueNanos(now)));
    }
  }

  private void tryNextStranger(Now now, Candidate tried) {
    if (tried.isUntriedStranger() && tried.untilDueNanos(now) <= 0) {
      queue
          .pausing(Reason.STRANGER, now.nanos())
          .map(node -> Objects.requireNonNull(candidates.get(node)))
          .filter(Candidate::isUntriedStranger)
          .findFirst()
          .ifPresent(next -> next.dialAt(now.nanos()));
    }
  }

  /** A connection has ended, by a fault if it is {@code broken}. */
  void handleEnded(Now now, Candidate candidate, boolean broken) {
    candidate.handleEnded();
    if (broken
        && candidate.isListed()
        && !candidate.is(Candidate.Standing.UNNEEDED)
        && candidate.attempts.takeImmediateRetry()) {
      candidate.dialFor(Reason.LOST, now.nanos());
    } else {
      pause(now, candidate);
    }
  }

  /** Counts an attempt, and lets the next one wait. */
  void pause(Now now, Candidate candidate) {
    boolean isBase = isSoughtAsBase(candidate);
    Reason reason = isBase ? Reason.BASE : candidate.usualReason();
    long pauseNanos = reason.pauseNanos(candidate.attempts.countOne(), random);
    candidate.dialFor(isBase ? reason : null, now.nanos() + pauseNanos);
  }

  void endPause(Now now, Candidate candidate) {
    if (candidate.isStranger()) {
      candidate.dialAt(now.nanos());
    } else {
      candidate.dialFor(Reason.RETURNED, now.nanos());
    }
  }

  /** Shortens the pauses of the other bases, if this node has lost its last one. */
  void seekBases(Now now) {
    if (lacksBase()) {
      for (Candidate each : candidates.unconnected()) {
        if (isSoughtAsBase(each) && each.untilDueNanos(now) > Reason.BASE.longestPauseNanos) {
          pause(now, each);
        }
      }
    }
  }

  /** Returns how much depends on the dial that is due. */
  Need need(Candidate candidate) {
    Reason reason = candidate.reason();
    if (reason == Reason.REQUESTED || reason == Reason.LOST) {
      return Need.URGENT;
    }
    boolean isPromising =
        !candidate.attempts.isOutOfReach() || (reason == Reason.SENTINEL && isAlone());
    if (candidate.sighting.isConfigured()) {
      // A host that no relay reaches may know nobody, and depends on being dialed.
      return isPromising && (isAlone() || !members.isLive(candidate.node))
          ? Need.URGENT
          : Need.HOST;
    }
    if (awaitsHost()) {
      return isPromising ? Need.BESIDE_HOST : Need.MESH;
    }
    if (isAlone()) {
      return isPromising ? Need.CUT_OFF : Need.PATH;
    }
    return candidate.attempts.failure() == null && members.isSuspect(candidate.node)
        ? Need.PATH
        : Need.MESH;
  }

  /**
   * Returns whether this node has lost all connections, and among them one to a configured host. If
   * the whole channel has faded, all dials that are under way at its end succeed at once.
   */
  boolean awaitsHost() {
    return isAlone()
        && candidates.unconnected().stream()
            .anyMatch(each ->
                each.sighting.isConfigured()
                    && each.attempts.wasConnected()
                    && each.attempts.isOutOfReach());
  }

  /** Returns whether this node has no connection. On a leaf, only those to bases count. */
  boolean isAlone() {
    return candidates.connected().noneMatch(each -> peers.joinsMesh() || isBase(each));
  }

  private boolean isBase(Candidate connected) {
    // An address has no session, and stays connected only if a base has answered there.
    return connected.sighting.isNamed()
        && (!peers.isConnected(connected.node) || peers.mayBeBase(connected.node));
  }

  /** Returns whether this node has a connection to none of the nodes that it was given. */
  private boolean lacksBase() {
    return peers.joinsMesh()
        ? candidates.size() <= WatchRing.MESH
            && candidates.connected().noneMatch(each -> each.sighting.isConfigured())
        : isAlone();
  }

  private boolean isSoughtAsBase(Candidate candidate) {
    return (!peers.joinsMesh() || candidate.sighting.isConfigured())
        && peers.expectsDials(candidate.node)
        && candidate.attempts.failure() != DialFailure.REJECTED
        // Thousands of leaves may wait for a place, and each try costs the base a handshake.
        && (candidate.attempts.failure() != null || !peers.isToldToWait())
        && (candidate.attempts.wasConnected() || isAlone() || !members.isLive(candidate.node))
        && lacksBase();
  }
}
