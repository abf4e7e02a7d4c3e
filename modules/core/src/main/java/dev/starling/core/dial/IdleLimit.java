package dev.starling.core.dial;

import dev.starling.core.port.Now;
import java.time.Duration;
import java.util.Locale;

/** Notices that no socket to a node outlasts the pause between two pings. */
final class IdleLimit {
  private static final int LOSSES_OF_A_LIMIT = 3;

  /** No proxy or router has a shorter limit. */
  private static final long SHORTEST_NANOS = 1_500_000_000L;

  private final Duration interval;
  private long answeredNanos;
  private boolean lostSinceAnswer;
  private int losses;

  /** The longest time for which one of these sockets has lasted after an answer. */
  private long lastedNanos;

  IdleLimit(Now now, Duration interval) {
    this.interval = interval;
    this.answeredNanos = now.nanos();
  }

  /** Returns an empty record, for the next process of the node. */
  IdleLimit anew(Now now) {
    return new IdleLimit(now, interval);
  }

  void handleSocketLost(Now now) {
    long idleNanos = Math.min(now.nanos() - answeredNanos, interval.toNanos());
    if (!lostSinceAnswer && idleNanos >= SHORTEST_NANOS) {
      losses = Math.min(losses + 1, LOSSES_OF_A_LIMIT);
      lastedNanos = Math.max(lastedNanos, idleNanos);
    }
    lostSinceAnswer = true;
  }

  void handleAnswered(Now now) {
    if (!lostSinceAnswer && now.nanos() - answeredNanos >= interval.toNanos() / 10 * 9) {
      losses = 0;
      lastedNanos = 0;
    }
    answeredNanos = now.nanos();
    lostSinceAnswer = false;
  }

  boolean isEvident() {
    return losses == LOSSES_OF_A_LIMIT;
  }

  String advice() {
    return String.format(
        Locale.ROOT,
        "the connection breaks between any two pings, and each reconnect costs data; a proxy or"
            + " router seems to end connections that are idle for %.0f s or less: lower"
            + " --ping-interval (now %d s) below that idle timeout, or raise the timeout",
        lastedNanos / 1e9,
        interval.toSeconds());
  }
}
