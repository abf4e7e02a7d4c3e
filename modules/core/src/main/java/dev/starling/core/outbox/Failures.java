package dev.starling.core.outbox;

import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/**
 * Says when a pattern's messages should leave a receiver whose program keeps failing. The fault may
 * be that of the message or of that one node, and only a try elsewhere can tell. It waits for half
 * of a lifetime, because a change can make two nodes handle a message. Counts ticks of a second.
 */
final class Failures {
  private static final long MOST_PAUSE_SECONDS = 3_600;

  /** A handler that fails for a moment must not make two nodes handle an old backlog. */
  private static final long FIRST_PAUSE_SECONDS = 10;

  /** Grows with each change, so that a message that fails everywhere does not keep moving. */
  private long pauseSeconds;

  private long failedSeconds;
  private boolean isOver;

  /**
   * Follows the present receiver.
   *
   * @param failing the message on which it fails; null if there is none
   */
  void tick(Now now, @Nullable Pending failing, Backlog backlog) {
    failedSeconds += failing == null ? 0 : 1;
    // A message that waits behind the failing one may have a much shorter lifetime.
    isOver = failing != null && (isDue(now, failing) || isDue(now, backlog.nextToExpire(now)));
  }

  private boolean isDue(Now now, @Nullable Pending message) {
    if (message == null) {
      return false;
    }
    long halfMillis = message.letter.lifetimeMillis() / 2;
    long leftMillis = message.remainingMillis(now);
    long leastSeconds =
        pauseSeconds == 0
            ? Math.min(FIRST_PAUSE_SECONDS, leftMillis / 2_000)
            : Math.min(pauseSeconds, halfMillis / 1_000);
    return leftMillis <= halfMillis && failedSeconds >= leastSeconds;
  }

  void handleProgress() {
    pauseSeconds = 0;
    failedSeconds = 0;
  }

  void handleChange() {
    if (isOver) {
      pauseSeconds = Math.min(2 * pauseSeconds + 1, MOST_PAUSE_SECONDS);
    }
    failedSeconds = 0;
    isOver = false;
  }

  boolean isOver() {
    return isOver;
  }
}
