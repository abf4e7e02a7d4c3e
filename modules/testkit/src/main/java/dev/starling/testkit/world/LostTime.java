package dev.starling.testkit.world;

/** Adds up the virtual time in which a {@link SimulatedProcess} was paused or slow. */
final class LostTime {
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

  /** A process sleeps for up to its ping interval, and cannot notice that part of a pause. */
  void resume(long nowNanos, long intervalNanos) {
    paused = false;
    long nanos = nowNanos - pausedSinceNanos;
    pausedNanos += nanos;
    pausedBeyondAnIntervalNanos += Math.max(0, nanos - intervalNanos);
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
