package dev.starling.core.monitor;

import dev.starling.core.port.DialFailure;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What the connector knows about a node that is a member, was one, or may become one. */
final class Candidate {
  enum State {
    /** Has no connection, and is not being dialed. */
    IDLE,
    DIALING,
    CONNECTED
  }

  final String node;
  State state = State.IDLE;

  /** The strategy that found it first; null if it connected to this node, or was only asked for. */
  @Nullable String strategy;

  boolean sightedForever;
  boolean sighted;
  long sightedUntilNanos;

  /** Whether it is in the list of members, also if it is down. */
  boolean listed;

  /**
   * Whether it was a member, was forgotten, and was never reported by a strategy, so that only this
   * node can find it again.
   */
  boolean remembered;

  /** Whether it is a member that this node reaches through others, and needs no connection to. */
  boolean unneeded;

  /** Whether its first dial waits, because it may turn out to be {@link #unneeded}. */
  boolean deferred;

  long addedNanos;

  /** Whether the paths to it and to many others were lost together, as in a partition. */
  boolean lostInGroup;

  /** The lane whose limit its dial counts toward; null unless it is being dialed. */
  DialQueue.@Nullable Lane dialedIn;

  /** Whether it is dialed once before all others, because it was lost or asked for. */
  boolean urgent;

  /** Whether its next dial ignores the {@link DialBackoff}. */
  boolean passesJam;

  /** Number of failed dials and short connections since the last steady connection. */
  int attempts;

  /**
   * Whether it was dialed immediately after a lost connection. That happens once until a connection
   * is steady again.
   */
  boolean retriedAtOnce;

  /** When its last dial began; null if there was none. */
  @Nullable Long dialedNanos;

  /** When it last answered a ping; null if it never has. */
  @Nullable Long answeredNanos;

  /** When a heartbeat last ended its pause; null if none has. */
  @Nullable Long heardNanos;

  /** Whether it is dialed without pause; see {@link Outages}. */
  boolean sentinel;

  boolean wasConnected;
  long connectedNanos;
  long nextDialNanos;
  @Nullable DialFailure lastFailure;

  /** Null unless it waits for a dial. */
  DialQueue.@Nullable Place place;

  Candidate(String node) {
    this.node = node;
  }

  /** Returns whether the candidate belongs in the dial queue. */
  boolean awaitsDial() {
    return state == State.IDLE && (urgent || !(unneeded || deferred));
  }

  /** Returns whether there is a reason to dial it. */
  boolean isWanted(long nowNanos) {
    return !isStranger() || isReported(nowNanos);
  }

  /** Returns whether a strategy or a member says that it exists. */
  boolean isReported(long nowNanos) {
    return sightedForever || (sighted && sightedUntilNanos - nowNanos > 0);
  }

  /**
   * Returns whether it was neither a member nor asked for. The name of such a node may be made up.
   */
  boolean isStranger() {
    return !urgent && !listed && !remembered;
  }

  /** Returns whether the last dial failed in a way that the end of an outage may cure. */
  boolean isOutOfReach() {
    return lastFailure == DialFailure.TIMEOUT
        || lastFailure == DialFailure.STALLED
        || lastFailure == DialFailure.UNREACHABLE;
  }

  /** Returns whether a strategy has found it, or the application has made it a base. */
  boolean isNamed() {
    return strategy != null || sightedForever;
  }

  boolean isUntriedStranger() {
    return isStranger() && attempts == 0;
  }

  /** A report of this node counts for that long from now on. */
  void sight(long nowNanos, Duration holds) {
    long untilNanos = nowNanos + (holds.isNegative() ? 0 : holds.toNanos());
    if (!sighted || untilNanos - sightedUntilNanos > 0) {
      sighted = true;
      sightedUntilNanos = untilNanos;
    }
  }
}
