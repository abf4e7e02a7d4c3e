package dev.starling.core.overlay.sending;

import dev.starling.core.port.Now;

/**
 * Estimates the number of events in the last window of time, from the counts of the current and the
 * previous window.
 */
final class RecentCount {
  private final long windowNanos;
  private boolean started;
  private long startNanos;
  private int before;
  private int current;

  RecentCount(long windowNanos) {
    this.windowNanos = windowNanos;
  }

  void count(Now now) {
    roll(now);
    current++;
  }

  /**
   * Returns the estimate. It assumes that the events of the previous window were evenly
   * distributed.
   */
  long last(Now now) {
    roll(now);
    long remainingNanos = windowNanos - (now.nanos() - startNanos);
    return current + before * remainingNanos / windowNanos;
  }

  private void roll(Now now) {
    long sinceNanos = now.nanos() - startNanos;
    if (started && sinceNanos < windowNanos) {
      return;
    }
    boolean next = started && sinceNanos < 2 * windowNanos;
    before = next ? current : 0;
    startNanos = next ? startNanos + windowNanos : now.nanos();
    current = 0;
    started = true;
  }
}
