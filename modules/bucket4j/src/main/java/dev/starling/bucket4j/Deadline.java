package dev.starling.bucket4j;

import io.github.bucket4j.TimeoutException;
import java.time.Duration;

/** The end of one request's timeout, on the monotonic clock. */
record Deadline(long startNanos, long timeoutNanos) {
  /** The longest wait that a lock accepts. */
  private static final long MAX_NANOS = Duration.ofDays(366).toNanos();

  static Deadline after(long timeoutNanos) {
    return new Deadline(System.nanoTime(), Math.min(timeoutNanos, MAX_NANOS));
  }

  /** Negative once the time is over. */
  long remainingNanos() {
    return timeoutNanos - (System.nanoTime() - startNanos);
  }

  /** Returns the exception by which users of Bucket4j know a timeout. */
  TimeoutException exceeded(String why) {
    return new TimeoutException(
        "no decision within the request timeout of " + timeoutNanos / 1_000_000 + " ms: " + why,
        System.nanoTime() - startNanos,
        timeoutNanos);
  }
}
