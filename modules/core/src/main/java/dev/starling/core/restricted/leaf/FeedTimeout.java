package dev.starling.core.restricted.leaf;

import java.time.Duration;

/**
 * How long a leaf waits for its base before it begins a new feed. An answer may be late because the
 * link is slow, or because the request was dropped. Only the first cause has a lasting effect.
 */
final class FeedTimeout {
  private static final long MAX_NANOS = Duration.ofHours(1).toNanos();

  private long leastNanos = Duration.ofMinutes(2).toNanos();
  private long nanos = leastNanos;

  long nanos() {
    return nanos;
  }

  void handleExpired() {
    nanos = Math.min(2 * nanos, MAX_NANOS);
  }

  void handleAnswered(long waitedNanos) {
    leastNanos = Math.max(leastNanos, Math.min(2 * waitedNanos, MAX_NANOS));
  }

  /** The leaf has got all that it has asked for. */
  void handleIdle() {
    nanos = leastNanos;
  }
}
