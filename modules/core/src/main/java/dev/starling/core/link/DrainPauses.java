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
final class DrainPauses {
  static final long PERIOD_MILLIS = 8_000;

  /** A shorter delay is noise. */
  static final long QUEUE_NANOS = 5_000_000;

  /** Links whose traffic waits in the path. */
  final Loads queues = new Loads();

  /** Links that have more to send than their windows allow. */
  final Loads backlogs = new Loads();

  private final LongSupplier commonClockAheadMillis;
  private boolean started;
  private long startNanos;
  private long startMillis;
  private long period;
  private long pausedPeriod;
  private long endNanos;

  /**
   * Creates a clock that starts at its first use.
   *
   * @param commonClockAheadMillis how far the clock that all nodes follow is ahead of this one
   */
  DrainPauses(LongSupplier commonClockAheadMillis) {
    this.commonClockAheadMillis = commonClockAheadMillis;
  }

  /**
   * Returns the time of a clock that starts with the wall clock, never jumps, and counts standby.
   */
  long millis(Now now) {
    if (!started) {
      started = true;
      startNanos = now.elapsedNanos();
      startMillis = Math.max(now.epochMillis(), 0);
      endNanos = now.nanos();
    }
    return startMillis + (now.elapsedNanos() - startNanos) / 1_000_000;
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
    }
    return period;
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

  /** Takes a queue that this node has seen on its link to a peer, or that the peer tells of. */
  void handleQueue(Now now, String peer, Load load) {
    if (!isLoaded(now)) {
      // A pause in the middle of a period would meet the queues of the others.
      pausedPeriod = period(now);
    }
    queues.handle(now, peer, load);
  }

  /** Returns whether traffic of this node or of a neighbor may delay any link of this node. */
  boolean isLoaded(Now now) {
    return queues.isAnywhere(now);
  }
}
