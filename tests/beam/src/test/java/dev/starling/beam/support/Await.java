package dev.starling.beam.support;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** Waits for a condition up to a time limit. */
public final class Await {
  private static final long POLL_NANOS = 2_000_000;
  private static final long MAX_POLL_NANOS = 100_000_000;
  private static final long MAX_WATCH_NANOS = 20_000_000;

  private Await() {}

  /** Pauses for a tenth of the time so far, because most checks keep other processes busy. */
  private static void pause(long sinceNanos, long maxNanos) {
    LockSupport.parkNanos(Math.min(POLL_NANOS + (System.nanoTime() - sinceNanos) / 10, maxNanos));
  }

  /**
   * Waits until {@code condition} holds. Fails with the message {@code what} after {@code bound}.
   */
  public static void until(String what, Duration bound, Callable<Boolean> condition) {
    long end = System.nanoTime() + bound.toNanos();
    while (true) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (Exception e) {
        throw new AssertionError("while waiting until " + what, e);
      }
      if (System.nanoTime() > end) {
        throw new AssertionError("not within " + bound + ": " + what);
      }
      pause(end - bound.toNanos(), MAX_POLL_NANOS);
    }
  }

  /**
   * Fails with the message {@code what} if {@code condition} does not hold at any time during
   * {@code duration}.
   */
  public static void throughout(String what, Duration duration, Callable<Boolean> condition) {
    long end = System.nanoTime() + duration.toNanos();
    while (System.nanoTime() < end) {
      try {
        if (!condition.call()) {
          throw new AssertionError("no longer: " + what);
        }
      } catch (Exception e) {
        throw new AssertionError("while checking that " + what, e);
      }
      pause(end - duration.toNanos(), MAX_WATCH_NANOS);
    }
  }
}
