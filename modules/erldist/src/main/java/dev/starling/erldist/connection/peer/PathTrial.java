package dev.starling.erldist.connection.peer;

/**
 * Decides from probes when a path is steady enough to return to, and how often it is probed. Pauses
 * are in steps, which are seconds in a swarm.
 */
final class PathTrial {
  static final int PROBES = 10;

  /** TCP repeats a lost opening packet after a second. */
  private static final long REPEAT_NANOS = 800_000_000;

  /** A path that has lasted, or has been absent, for this long starts without its setbacks. */
  private static final long FORGIVEN_NANOS = 300_000_000_000L;

  /** Round trips that differ by less say nothing about which path is better. */
  private static final long SIMILAR_NANOS = 30_000_000;

  private static final int FIRST_PAUSE = 4;
  private static final int WIDEST_AFTER_LOSS = 32;

  /** An address that opens sockets but resumes nothing may stay so, and handshakes are costly. */
  private static final int WIDEST_AFTER_REFUSAL = 512;

  private int spacing = 1;
  private long pause;
  private int answers;
  private long fastestNanos;
  private long slowestNanos;
  private long answeredNanos;
  private boolean hasReturned;

  /** Returns the steps until the next probe. */
  long pauseSteps() {
    return answers > 0 ? spacing : Math.max(FIRST_PAUSE, Math.max(pause, spacing));
  }

  boolean isSteady() {
    return answers >= PROBES;
  }

  /** Compares the best probe with one of the present path. Not every list is ordered on purpose. */
  boolean isMuchSlowerThan(long presentNanos) {
    return fastestNanos > 2 * presentNanos + SIMILAR_NANOS;
  }

  /** Counts a socket that has opened. Returns false if this one or an earlier one lost a packet. */
  boolean handleOpened(long nowNanos, long tookNanos) {
    answeredNanos = nowNanos;
    fastestNanos = answers == 0 ? tookNanos : Math.min(fastestNanos, tookNanos);
    slowestNanos = answers == 0 ? tookNanos : Math.max(slowestNanos, tookNanos);
    answers++;
    return slowestNanos - fastestNanos < REPEAT_NANOS;
  }

  void handleMissed(long nowNanos, long longestPauseSteps) {
    answers = 0;
    pause = Math.min(2 * Math.max(FIRST_PAUSE, pause), longestPauseSteps);
    if (nowNanos - answeredNanos > FORGIVEN_NANOS) {
      spacing = 1;
    }
  }

  void handleNotResumed() {
    answers = 0;
    spacing = Math.min(2 * spacing, WIDEST_AFTER_REFUSAL);
  }

  void handleReturned() {
    hasReturned = true;
  }

  /** The connection has gone to a worse path. */
  void handleLeft(long nowNanos) {
    if (nowNanos - answeredNanos > FORGIVEN_NANOS) {
      spacing = 1;
    } else if (hasReturned) {
      spacing = Math.min(2 * spacing, WIDEST_AFTER_LOSS);
    }
    hasReturned = false;
    answers = 0;
    pause = 0;
  }
}
