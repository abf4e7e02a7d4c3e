package dev.starling.swarm.internal.topic;

import java.util.concurrent.TimeUnit;

/**
 * Slows publishing threads down to the speed of the healthy links, so that a burst does not
 * overflow the queues for them. A link that has silently stopped looks healthy for a while, so
 * messages no longer count once none has left for a second. Thread-safe.
 */
final class Pace {
  /**
   * With this, at most 4,096 messages count, and the queue for a node holds more than twice that.
   */
  private static final int MESSAGE_BYTES = 512;

  /** The round of messages that do not count. */
  static final long NO_ROUND = -1;

  private static final long MAX_BYTES = 2 << 20;
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final long maxBytes;
  private long bytes;
  private long departures;
  private int waiters;

  /** Rises when the messages that wait are no longer counted. */
  private long round;

  /**
   * Creates an instance without messages.
   *
   * @param queueBytes the memory of the queues for all nodes
   */
  Pace(long queueBytes) {
    this.maxBytes = Math.min(MAX_BYTES, queueBytes / 8);
  }

  /** Counts a message, and returns the round in which it counts. */
  synchronized long enter(long valueBytes, boolean mayWait) {
    long size = MESSAGE_BYTES + valueBytes;
    if (mayWait && bytes + size > maxBytes) {
      awaitAtMost(maxBytes / 2, Long.MAX_VALUE);
    }
    bytes += size;
    return round;
  }

  /** Messages of one round have left. */
  synchronized void leave(long entered, int messages, long valueBytes) {
    if (entered == round) {
      bytes -= (long) messages * MESSAGE_BYTES + valueBytes;
      departures++;
      if (waiters > 0 && bytes <= maxBytes / 2) {
        notifyAll();
      }
    }
  }

  /** Waits until few enough bytes are left, none leave any more, or the time is over. */
  synchronized void awaitAtMost(long limitBytes, long nanos) {
    long startNanos = System.nanoTime();
    long movedNanos = startNanos;
    waiters++;
    try {
      while (bytes > limitBytes && System.nanoTime() - startNanos < nanos) {
        long before = departures;
        TimeUnit.NANOSECONDS.timedWait(this, PATIENCE_NANOS / 4);
        if (departures != before) {
          movedNanos = System.nanoTime();
        } else if (System.nanoTime() - movedNanos >= PATIENCE_NANOS) {
          round++;
          bytes = 0;
          notifyAll();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      waiters--;
    }
  }
}
