package dev.starling.swarm.internal.leader;

import java.util.concurrent.TimeUnit;

/** The recent failures of one task, from which its pauses and its problem follow. */
final class Failures {
  private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** Failures are forgotten when there was none for this long. */
  private static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** A task keeps failing from this number on, which takes at least 15 s. */
  private static final int MANY = 5;

  /** Other nodes get the work for this many pauses, before this one tries again. */
  private static final int REST_PAUSES = 4;

  private static final int MAX_TEXT_CHARS = 200;

  private int count;
  private long lastNanos;
  private long pauseNanos;
  private String last = "";

  /** Counts a failure, and returns the pause before the next start. */
  long add(long nowNanos, Throwable failure) {
    if (!areRecent(nowNanos)) {
      clear();
    }
    count = Math.min(count + 1, MANY);
    lastNanos = nowNanos;
    pauseNanos = Math.min(Math.max(2 * pauseNanos, MIN_PAUSE_NANOS), MAX_PAUSE_NANOS);
    String line = failure.toString().lines().findFirst().orElse("");
    last = line.substring(0, Math.min(line.length(), MAX_TEXT_CHARS));
    return pauseNanos;
  }

  void clear() {
    count = 0;
    pauseNanos = 0;
  }

  boolean areRecent(long nowNanos) {
    return count > 0 && nowNanos - lastNanos < MEMORY_NANOS;
  }

  boolean areMany(long nowNanos) {
    return count == MANY && areRecent(nowNanos);
  }

  boolean isPausing(long nowNanos) {
    return count > 0 && nowNanos - lastNanos < pauseNanos;
  }

  boolean isResting(long nowNanos) {
    return count == MANY && nowNanos - lastNanos < REST_PAUSES * pauseNanos;
  }

  /** Returns the first line of the last exception. */
  String last() {
    return last;
  }
}
