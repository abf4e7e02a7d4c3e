package dev.starling.core.message;

import dev.starling.core.config.HealthConfig;
import dev.starling.core.config.OverlayConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/** The intervals that a leaf announces in its hello. Its bases keep to them for that link. */
public record LeafPace(
    Duration pingInterval, Duration suspectAfter, Duration downAfter, Duration syncInterval) {
  /** A base does no more work for a leaf than this. */
  public static final LeafPace FASTEST =
      new LeafPace(
          Duration.ofMillis(100),
          Duration.ofMillis(100),
          Duration.ofMillis(200),
          Duration.ofMillis(10));

  /** A base waits no longer for a leaf than this. */
  public static final LeafPace SLOWEST =
      new LeafPace(
          Duration.ofMinutes(10),
          Duration.ofMinutes(30),
          Duration.ofHours(1),
          Duration.ofMinutes(10));

  /** Returns what a leaf with these settings announces. */
  public static LeafPace of(HealthConfig health, OverlayConfig overlay) {
    return new LeafPace(
            health.pingInterval(),
            health.suspectAfter(),
            health.downAfter(),
            overlay.syncInterval())
        .capped();
  }

  /** Returns the nearest intervals between {@link #FASTEST} and {@link #SLOWEST}. */
  public LeafPace capped() {
    return new LeafPace(
        capped(LeafPace::pingInterval),
        capped(LeafPace::suspectAfter),
        capped(LeafPace::downAfter),
        capped(LeafPace::syncInterval));
  }

  private Duration capped(Function<LeafPace, Duration> interval) {
    Duration atLeast = Collections.max(List.of(interval.apply(this), interval.apply(FASTEST)));
    return Collections.min(List.of(atLeast, interval.apply(SLOWEST)));
  }

  void check(MessageCheck check) {
    check.range("ping", pingInterval.toMillis(), 1, MessageCheck.MAX_COUNT);
    check.range(
        "suspect", suspectAfter.toMillis(), pingInterval.toMillis(), MessageCheck.MAX_COUNT);
    check.range("down", downAfter.toMillis(), suspectAfter.toMillis(), MessageCheck.MAX_COUNT);
    check.range("sync", syncInterval.toMillis(), 1, MessageCheck.MAX_COUNT);
  }
}
