package dev.starling.core.link;

import dev.starling.core.message.LinkMessage.Load;
import dev.starling.core.port.Now;
import java.util.function.LongSupplier;

/**
 * Times the moments at which loaded links let their path drain, and knows whether any is loaded.
 *
 * <p>The delay of a path can only be measured while its queues are empty. Otherwise the queue would
 * pass for a longer path, and another one would be added to it, again and again. Connections that
 * share a radio must therefore all pause at once, so the nodes take the time from the same clock.
 */
final class Tides {
  static final long PERIOD_MILLIS = 8_000;

  private static final int PERIODS_PER_MAJOR = 4;

  /** A shorter delay is noise. */
  static final long QUEUE_NANOS = 5_000_000;

  /** Load is remembered for as long as it affects the round trips that classify a link. */
  private static final long LOAD_NANOS = 6_000_000_000L;

  private final LongSupplier commonClockAheadMillis;
  private boolean started;
  private long startNanos;
  private long startMillis;
  private long period;
  private long pausedPeriod;
  private boolean major;
  private long endNanos;
  private long ownLoadEndNanos;
  private long nearbyLoadEndNanos;

  /** The peer whose link was loaded last, and when the load of all other links is forgotten. */
  private String lastLoaded = "";

  private long otherLoadEndNanos;

  /**
   * Creates a clock that starts at its first use.
   *
   * @param commonClockAheadMillis how far the clock that all nodes follow is ahead of this one
   */
  Tides(LongSupplier commonClockAheadMillis) {
    this.commonClockAheadMillis = commonClockAheadMillis;
  }

  /** Returns the time of a clock that starts with the wall clock, and then never jumps. */
  long millis(Now now) {
    if (!started) {
      started = true;
      startNanos = now.nanos();
      startMillis = Math.max(now.epochMillis(), 0);
      endNanos = startNanos;
      ownLoadEndNanos = startNanos;
      nearbyLoadEndNanos = startNanos;
    }
    return startMillis + (now.nanos() - startNanos) / 1_000_000;
  }

  /** Returns the number of the current period, from 1. Each begins with a pause. */
  long period(Now now) {
    long millis = millis(now);
    if (now.nanos() - endNanos >= 0) {
      period++;
      long common = millis + commonClockAheadMillis.getAsLong();
      long leftMillis = PERIOD_MILLIS - Math.floorMod(common, PERIOD_MILLIS);
      boolean isEarly = leftMillis < PERIOD_MILLIS / 2 && now.nanos() - endNanos < 1_000_000_000;
      endNanos = now.nanos() + (leftMillis + (isEarly ? PERIOD_MILLIS : 0)) * 1_000_000;
      major = (common / PERIOD_MILLIS + (isEarly ? 1 : 0)) % PERIODS_PER_MAJOR == 0;
    }
    return period;
  }

  /** Returns whether the period is one of the few in which even links beside a download pause. */
  boolean isMajor() {
    return major;
  }

  /** Returns true once for each period that has begun while links were loaded. */
  boolean takePause(Now now) {
    boolean due = isLoaded(now) && period(now) != pausedPeriod;
    pausedPeriod = period;
    return due;
  }

  long untilPauseNanos(Now now) {
    return pausedPeriod == period ? endNanos - now.nanos() : 0;
  }

  /** A pause in the middle of a period would meet the queues of the others. */
  private void skipPauseIfLoadIsNew(Now now) {
    if (!isLoaded(now)) {
      pausedPeriod = period(now);
    }
  }

  /** Traffic between this node and a peer waits in a path. */
  void handleQueueing(Now now, String peer) {
    skipPauseIfLoadIsNew(now);
    if (!peer.equals(lastLoaded)) {
      otherLoadEndNanos = ownLoadEndNanos;
      lastLoaded = peer;
    }
    ownLoadEndNanos = now.nanos() + LOAD_NANOS;
  }

  /** A peer has told of its load. It travels no further than to the neighbors of both ends. */
  void handleHeard(Now now, String peer, Load load) {
    if (load == Load.HERE) {
      handleQueueing(now, peer);
    } else if (load == Load.NEARBY) {
      skipPauseIfLoadIsNew(now);
      nearbyLoadEndNanos = now.nanos() + LOAD_NANOS;
    }
  }

  /** Returns whether a link of this node is loaded, other than that to a peer. */
  boolean isLoadedBeside(Now now, String peer) {
    return peer.equals(lastLoaded) ? otherLoadEndNanos - now.nanos() > 0 : isLoadedItself(now);
  }

  /** Returns whether no other link of the swarm can have caused the queue of that to a peer. */
  boolean isAlone(Now now, String peer) {
    return !isLoadedBeside(now, peer) && !isLoadedNearby(now);
  }

  private boolean isLoadedNearby(Now now) {
    return started && nearbyLoadEndNanos - now.nanos() > 0;
  }

  boolean isLoadedItself(Now now) {
    return started && ownLoadEndNanos - now.nanos() > 0;
  }

  /** Returns whether traffic of this node or of a neighbor may delay any link of this node. */
  boolean isLoaded(Now now) {
    return isLoadedItself(now) || isLoadedNearby(now);
  }
}
