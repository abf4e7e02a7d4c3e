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

  private @Nullable Long pausedNanos;
  private long pauseNanos = FIRST_PAUSE_NANOS;

  /**
   * Returns whether to dial now. Call this periodically.
   *
   * @param isRefused whether there are bases, and all of them refuse to exchange data
   */
  boolean takeTurn(Now now, boolean isRefused) {
    if (!isRefused || pausedNanos == null) {
      pausedNanos = isRefused ? Long.valueOf(now.nanos()) : null;
      pauseNanos = FIRST_PAUSE_NANOS;
      return false;
    } else if (now.nanos() - pausedNanos < pauseNanos) {
      return false;
    }
    pausedNanos = now.nanos();
    pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
    return true;
  }
}
