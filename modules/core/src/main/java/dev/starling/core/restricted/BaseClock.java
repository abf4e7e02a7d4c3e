package dev.starling.core.restricted;

import dev.starling.core.port.Now;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Follows the time of the base with the leaf's monotonic clock, so its own wall clock has no say.
 */
final class BaseClock {
  /** The base's time less the monotonic clock; null before the first contact of this process. */
  private @Nullable Long originMillis;

  boolean isKnown() {
    return originMillis != null;
  }

  long millis(Now now) {
    return millisAt(now.elapsedNanos());
  }

  long millisAt(long elapsedNanos) {
    return Objects.requireNonNull(originMillis) + Math.floorDiv(elapsedNanos, 1_000_000);
  }

  /** A message may have been on its way for any time, so it can only set the time forward. */
  void handleTold(Now now, long millis) {
    if (!isKnown() || millis(now) < millis) {
      set(now, millis);
    }
  }

  /** An answer is no older than its request, so it can also show that the time is too late. */
  void handleAnswer(Now now, long millis, long askedNanos) {
    handleTold(now, millis);
    if (millisAt(askedNanos) > millis + 1) {
      set(now, millis);
    }
  }

  private void set(Now now, long millis) {
    originMillis = millis - Math.floorDiv(now.elapsedNanos(), 1_000_000);
  }
}
