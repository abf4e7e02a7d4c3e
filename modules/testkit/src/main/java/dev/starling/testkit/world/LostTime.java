package dev.starling.testkit.world;

import dev.starling.core.api.HealthConfig;

/** Adds up the virtual time in which a {@link SimulatedProcess} was paused or slow. */
final class LostTime {
  private static final long INTERVAL_NANOS = HealthConfig.DEFAULT.pingInterval().toNanos();

  private boolean paused;
  private long pausedSinceNanos;
  private long pausedNanos;
  private long pausedBeyondAnIntervalNanos;
  private boolean slow;
  private long slowSinceNanos;
  private long slowedNanos;

  boolean isPaused() {
    return paused;
  }

  void pause(long nowNanos) {
    paused = true;
    pausedSinceNanos = nowNanos;
  }

  void resume(long nowNanos) {
    paused = false;
    long nanos = nowNanos - pausedSinceNanos;
    pausedNanos += nanos;
    pausedBeyondAnIntervalNanos += Math.max(0, nanos - INTERVAL_NANOS);
  }

  void setSlow(long nowNanos, boolean isSlow) {
    slowedNanos += currentSlowdownNanos(nowNanos);
    slowSinceNanos = nowNanos;
    slow = isSlow;
  }

  /** Returns the total time that the process was slow or paused, excluding a current pause. */
  long totalNanos(long nowNanos) {
    return pausedNanos + slowedNanos + currentSlowdownNanos(nowNanos);
  }

  /** Returns the total time by which completed pauses exceeded the ping interval. */
  long pausedBeyondAnIntervalNanos() {
    return pausedBeyondAnIntervalNanos;
  }

  private long currentSlowdownNanos(long nowNanos) {
    return slow ? nowNanos - slowSinceNanos : 0;
  }
}
