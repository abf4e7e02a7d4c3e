package dev.starling.core.restricted.leaf;

import dev.starling.core.port.Now;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Says when a leaf should look for another base behind its addresses. A base with a full disk keeps
 * its connections, so a load balancer would never give the leaf one that works.
 */
final class BaseSearch {
  /** A base that is starting or leaving refuses for a moment, too. */
  private static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

  private static final long LONGEST_PAUSE_NANOS = Duration.ofMinutes(5).toNanos();

  /** A base refuses all its leaves at the same moment, so each waits for a random part of this. */
  private static final long SPREAD_NANOS = Duration.ofSeconds(10).toNanos();

  private final long firstPauseNanos;
  private @Nullable Long pausedNanos;
  private int dials;

  /** Takes a random number. */
  BaseSearch(long random) {
    this.firstPauseNanos = FIRST_PAUSE_NANOS + Math.floorMod(random, SPREAD_NANOS);
  }

  /**
   * A base exchanges data. A lost connection does not count, since the dials may have caused it.
   */
  void handleFed() {
    dials = 0;
  }

  /**
   * Returns whether to dial now. Call this periodically.
   *
   * @param isRefused whether there are bases, and all of them refuse to exchange data
   */
  boolean takeTurn(Now now, boolean isRefused) {
    if (!isRefused || pausedNanos == null) {
      pausedNanos = isRefused ? Long.valueOf(now.nanos()) : null;
      return false;
    } else if (now.nanos() - pausedNanos < pauseNanos()) {
      return false;
    }
    pausedNanos = now.nanos();
    dials++;
    return true;
  }

  private long pauseNanos() {
    return dials == 0
        ? firstPauseNanos
        : Math.min(FIRST_PAUSE_NANOS << Math.min(dials, 16), LONGEST_PAUSE_NANOS);
  }
}
