package dev.starling.testkit.support;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** Waits for a condition for up to a minute, checking it every 5 to 100 ms. */
public final class Await {
  private static final Duration BOUND = Duration.ofSeconds(60);
  private static final long POLL_NANOS = 5_000_000;
  private static final long MAX_POLL_NANOS = 100_000_000;

  private Await() {}

  public static void until(String what, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      long waitedNanos = System.nanoTime() - start;
      if (waitedNanos > BOUND.toNanos()) {
        throw new AssertionError("not within " + BOUND + ": " + what);
      }
      LockSupport.parkNanos(Math.min(POLL_NANOS + waitedNanos / 10, MAX_POLL_NANOS));
    }
  }
}
