package dev.starling.core.outbox;

/** Says when the receiver of a pattern's messages has stalled. Counts ticks of a second. */
final class Patience {
  private static final long LEAST_SECONDS = 30;
  private static final long MOST_SECONDS = 32 * LEAST_SECONDS;

  /** A body may travel so slowly before its handler can start. */
  private static final int BYTES_PER_SECOND = 1_000;

  private long seconds = LEAST_SECONDS;

  /** Not reset by an empty backlog, or messages with short lifetimes would hide a stall. */
  private long waitedSeconds;

  void handleWaited() {
    waitedSeconds++;
  }

  void handleProgress() {
    restart(Math.max(2 * waitedSeconds, seconds / 2));
  }

  /** The next receiver gets more time after a stall, since all handlers may be that slow. */
  void handleChange(boolean stalled) {
    restart(stalled ? 2 * seconds : seconds);
  }

  private void restart(long wantedSeconds) {
    seconds = Math.max(LEAST_SECONDS, Math.min(wantedSeconds, MOST_SECONDS));
    waitedSeconds = 0;
  }

  boolean isOver(int bodyBytes) {
    return waitedSeconds >= seconds + bodyBytes / BYTES_PER_SECOND;
  }
}
