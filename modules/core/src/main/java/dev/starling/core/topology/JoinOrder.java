package dev.starling.core.topology;

import dev.starling.core.message.JoinState;
import dev.starling.core.port.Now;
import dev.starling.crdt.HybridClock;
import java.time.Duration;

/**
 * This node's place in the order in which members joined. See "Order of age" in {@code
 * docs/internals/protocols/topology.md}.
 */
final class JoinOrder {

  /** How long nodes without a final birth wait for a member that has one, after they have met. */
  static final long MEETING_NANOS = 250_000_000;

  /**
   * How much longer than the grace a node waits for the first answer of nodes that it has found.
   */
  static final long MAX_CONTACT_NANOS = 5_000_000_000L;

  /** The same for a node that reads all answers late, or needs those of a large swarm. */
  private static final long MAX_SLOW_CONTACT_NANOS = 60_000_000_000L;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final long startNanos;
  private final long graceNanos;
  private long birth;
  private long highest;
  private JoinState standing = JoinState.LONE;

  /**
   * The highest birth among nodes without a final one that have been running for longer than this
   * node.
   */
  private long highestElder;

  private boolean discovering;
  private long discoveryStartNanos;
  private boolean contacting;
  private long contactNanos = MAX_CONTACT_NANOS;
  private boolean meeting;
  private long settleNanos;

  JoinOrder(Now now, Duration grace) {
    this.startNanos = now.nanos();
    this.graceNanos = grace.toNanos();
    this.birth = stamp(now);
    this.highest = birth;
  }

  private static long stamp(Now now) {
    return Math.max(1, HybridClock.stamp(Math.min(now.epochMillis(), 1L << 45), 0));
  }

  long birth() {
    return birth;
  }

  /** The highest birth that this node knows of. */
  long highest() {
    return highest;
  }

  JoinState standing() {
    return standing;
  }

  boolean isSettled() {
    return standing != JoinState.LONE;
  }

  long ageMillis(Now now) {
    return (now.nanos() - startNanos) / NANOS_PER_MILLI;
  }

  /**
   * Returns whether this node may start to command: it has met an existing swarm, has settled the
   * order with all nodes that it has found, or has found none within the discovery grace.
   */
  boolean mayCommand(Now now) {
    if (!mayHaveToWait(now)) {
      return true;
    }
    boolean alone = discovering && !meeting && untilGraceEndsNanos(now) <= 0;
    return !contacting && (isSettled() || alone);
  }

  /** Returns false once this node never waits again before it commands. */
  boolean mayHaveToWait(Now now) {
    return standing != JoinState.JOINED && !(discovering && untilPatienceEndsNanos(now) <= 0);
  }

  private long untilGraceEndsNanos(Now now) {
    return graceNanos - (now.nanos() - discoveryStartNanos);
  }

  private long untilPatienceEndsNanos(Now now) {
    return untilGraceEndsNanos(now) + contactNanos;
  }

  /** Before this node knew any commander, a timer has been late or a large swarm was forming. */
  void extendPatience() {
    contactNanos = MAX_SLOW_CONTACT_NANOS;
  }

  /** The discovery grace begins. */
  void handleDiscoveryStarted(Now now) {
    discovering = true;
    discoveryStartNanos = now.nanos();
  }

  /**
   * Sets whether this node has found others that have not settled their order yet.
   *
   * @return whether that has changed
   */
  boolean setContacting(boolean isContacting) {
    boolean changed = contacting != isContacting;
    contacting = isContacting;
    return changed;
  }

  /** A member sent its state. */
  void handleState(Now now, PeerState peer) {
    long theirs = peer.state.birth();
    if (!peer.isSettled()) {
      peer.metLone = true;
      if (isSettled()) {
        return;
      }
      if (peer.state.ageMillis() > ageMillis(now)) {
        highestElder = Math.max(highestElder, theirs);
      }
      if (!meeting) {
        meeting = true;
        settleNanos = now.nanos() + MEETING_NANOS;
      }
      return;
    }
    observe(Math.max(theirs, peer.state.highest()));
    if (isSettled()) {
      return;
    }
    if (peer.metLone && peer.state.standing() == JoinState.FOUNDED) {
      settle();
    } else {
      join(now);
    }
  }

  /** Raises the highest known birth to that of a member. */
  void observe(long theirs) {
    highest = Math.max(highest, theirs);
  }

  private void settle() {
    standing = JoinState.FOUNDED;
    birth = Math.max(birth, 1 + highestElder);
    highest = Math.max(highest, birth);
  }

  private void join(Now now) {
    standing = JoinState.JOINED;
    birth = Math.max(stamp(now), 1 + highest);
    highest = birth;
  }

  void advance(Now now) {
    if (!isSettled() && meeting && now.nanos() - settleNanos >= 0) {
      settle();
    }
  }

  long untilNextNanos(Now now) {
    long until = Long.MAX_VALUE;
    if (!isSettled() && meeting) {
      until = settleNanos - now.nanos();
    }
    if (discovering && untilGraceEndsNanos(now) > 0) {
      until = Math.min(until, untilGraceEndsNanos(now));
    } else if (contacting && untilPatienceEndsNanos(now) > 0) {
      until = Math.min(until, untilPatienceEndsNanos(now));
    }
    return until;
  }
}
