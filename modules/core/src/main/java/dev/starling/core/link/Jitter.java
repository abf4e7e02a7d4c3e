package dev.starling.core.link;

import java.util.Arrays;

/**
 * Measures jitter without a pause. A queue of ours lets pieces out one by one, at the rate of the
 * link. If pieces that left at different times arrive in a bunch, something else has held up the
 * first one, for at least as long as they were apart.
 */
final class Jitter {
  /** Pieces are a bunch if they arrive so many times faster than the link delivers on average. */
  private static final int BUNCHED = 3;

  /** Fewer bytes may have shared a packet. */
  private static final int LEAST_BYTES = 1_000;

  /** A piece that is late by this share of a round trip may have been lost and sent again. */
  private static final double SHARE_OF_A_LOSS = 0.8;

  /** Bunches are kept for so many steps. A step is a round trip, and at least the given time. */
  private static final int STEPS = 8;

  /** Jitter shows in most steps, and a loss that was overlooked in few. */
  private static final int STEPS_TO_BELIEVE = 3;

  private static final long MIN_STEP_NANOS = 500_000_000;

  private final long[] longestNanos = new long[STEPS];
  private long nanos;
  private int step;
  private long stepNanos;

  private long lastWaitNanos;
  private long firstWaitNanos;
  private long bunchBytes;

  /** What was sent before this time may have been held up by a loss. */
  private long recoveredNanos;

  Jitter(long nowNanos) {
    stepNanos = nowNanos;
    recoveredNanos = nowNanos;
  }

  /** Returns the longest delay that bunches have shown in several of the last steps. */
  long nanos() {
    return nanos;
  }

  /**
   * Takes each confirmed mark, with the one before it.
   *
   * @param bytesPerSecond what the link has lately delivered
   */
  void handleConfirmed(
      long nowNanos, Flight.Mark before, Flight.Mark mark, long waitNanos, double bytesPerSecond) {
    long pathNanos = nowNanos - mark.sentNanos() - waitNanos;
    advance(nowNanos, Math.max(MIN_STEP_NANOS, pathNanos));
    long riseNanos = waitNanos - lastWaitNanos;
    lastWaitNanos = waitNanos;
    if (riseNanos > SHARE_OF_A_LOSS * pathNanos) {
      // For a further round trip, TCP itself sends in bunches.
      recoveredNanos = nowNanos + pathNanos;
    }
    long bytes = mark.bytes() - before.bytes();
    double gapSeconds = (mark.sentNanos() - before.sentNanos() + riseNanos) / 1e9;
    if (BUNCHED * gapSeconds * bytesPerSecond >= bytes || mark.sentNanos() - recoveredNanos < 0) {
      firstWaitNanos = waitNanos;
      bunchBytes = 0;
      return;
    }
    bunchBytes += bytes;
    if (bunchBytes >= LEAST_BYTES) {
      longestNanos[step] = Math.max(longestNanos[step], firstWaitNanos - waitNanos);
    }
  }

  private void advance(long nowNanos, long nanosOfAStep) {
    for (long due = Math.min((nowNanos - stepNanos) / nanosOfAStep, STEPS); due > 0; due--) {
      nanos = Arrays.stream(longestNanos).sorted().toArray()[STEPS - STEPS_TO_BELIEVE];
      stepNanos = nowNanos;
      step = (step + 1) % STEPS;
      longestNanos[step] = 0;
    }
  }
}
