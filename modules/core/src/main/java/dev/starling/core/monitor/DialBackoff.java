package dev.starling.core.monitor;

import dev.starling.core.port.Now;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Spaces all dials of a node while its channel is jammed. A handshake with its greetings takes a
 * radio for about a second, and one that times out has taken that in vain. So the dials of a fleet
 * can keep up a jam for ever. As in Ethernet, each node doubles a random gap until the jam ends.
 */
final class DialBackoff {
  private static final double FIRST_GAP_NANOS = 4e9;
  private static final double LONGEST_GAP_NANOS = 120e9;
  private static final double LEAST_GAP_NANOS = 1e9;

  /** Signs of a jam within this time count as one. */
  private static final long SIGN_NANOS = 5_000_000_000L;

  /** Without further signs, the gap halves in this time. */
  private static final double HALF_LIFE_NANOS = 30e9;

  /** All nodes of a shared channel together begin about one further connection in this time. */
  private static final double TURN_NANOS = 3e9;

  /** Fewer nodes than this can all dial at once. */
  private static final int NODES_THAT_TAKE_TURNS = 4;

  private record Turn(long sinceNanos, double shareOfMean) {}

  private final RandomGenerator random;

  /** The mean gap at the last sign; 0 if there is no jam. */
  private double gapNanos;

  private long signNanos;
  private long allowedNanos;

  private @Nullable String lastStalled;
  private long stalledNanos;

  private boolean shared;

  /** Null if no dial waits for its turn. */
  private @Nullable Turn turn;

  private @Nullable String hadTurn;

  DialBackoff(RandomGenerator random) {
    this.random = random;
  }

  /** A handshake has timed out. If it is always with the same node, that one may be suspended. */
  void handleStalled(Now now, String node) {
    if (lastStalled != null
        && !lastStalled.equals(node)
        && now.nanos() - stalledNanos < 2 * HALF_LIFE_NANOS) {
      handleJam(now);
    }
    lastStalled = node;
    stalledNanos = now.nanos();
  }

  /** Handshakes or pings take seconds, although the other hosts answer. */
  void handleJam(Now now) {
    if (gapNanos == 0 || now.nanos() - signNanos >= SIGN_NANOS) {
      gapNanos = Math.min(Math.max(2 * gapNanos(now), FIRST_GAP_NANOS), LONGEST_GAP_NANOS);
      signNanos = now.nanos();
      handleDial(now);
    }
  }

  /** Other links have room, so a slow handshake was due to its peer. */
  void handleRoom() {
    lastStalled = null;
    gapNanos = 0;
  }

  void handleDial(Now now) {
    if (!isBackingOff(now)) {
      gapNanos = 0;
    } else {
      allowedNanos = now.nanos() + (long) random.nextDouble(2 * gapNanos(now));
    }
  }

  private double gapNanos(Now now) {
    return gapNanos == 0
        ? 0
        : gapNanos * StrictMath.pow(0.5, (now.nanos() - signNanos) / HALF_LIFE_NANOS);
  }

  /** Returns 0 if a dial may begin. */
  long untilAllowedNanos(Now now) {
    return gapNanos == 0 ? 0 : Math.max(0, allowedNanos - now.nanos());
  }

  /** Sets whether most links of this node seem to share a narrow channel. */
  void setShared(boolean next) {
    shared = next;
  }

  /**
   * Returns whether dials that only add to the mesh take turns. Otherwise all nodes would dial a
   * newcomer at the same moment, and begin a jam before any could back off.
   */
  boolean hasTurns(int nodes) {
    return shared && nodes >= NODES_THAT_TAKE_TURNS;
  }

  /** Returns whether such a dial may begin, if it has to leave room for so many nodes. */
  boolean takeTurn(Now now, String node, int nodes) {
    if (turn == null) {
      turn = new Turn(now.nanos(), random.nextDouble(2));
    }
    double meanNanos = Math.min(nodes * TURN_NANOS, LONGEST_GAP_NANOS);
    if (now.nanos() - turn.sinceNanos() < turn.shareOfMean() * meanNanos) {
      return false;
    }
    turn = null;
    hadTurn = node;
    return true;
  }

  /**
   * A dial has met an absent node. That costs the channel little, so the next one need not wait.
   */
  void giveTurnBack(Now now, String node) {
    if (node.equals(hadTurn)) {
      hadTurn = null;
      turn = new Turn(now.nanos(), 0);
    }
  }

  boolean isBackingOff(Now now) {
    return gapNanos(now) >= LEAST_GAP_NANOS;
  }
}
