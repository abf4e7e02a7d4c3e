package dev.starling.erldist.internal;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits the rate of events, such as log lines (token bucket): a burst, then one per interval.
 * Counts the suppressed ones. Thread-safe.
 */
public final class Throttle {
  private final long intervalNanos;
  private final long burstNanos;
  private final LongSupplier nanoClock;

  /** When a whole burst is available again. */
  private long fullNanos;

  private long suppressed;

  /** Creates a throttle whose first {@code burst} events pass at once. */
  public Throttle(int burst, Duration interval, LongSupplier nanoClock) {
    this.intervalNanos = interval.toNanos();
    this.burstNanos = (burst - 1) * intervalNanos;
    this.nanoClock = nanoClock;
    this.fullNanos = nanoClock.getAsLong();
  }

  /** Creates a throttle for this many events a second, which may also come at once. */
  public static Throttle perSecond(int count, LongSupplier nanoClock) {
    return new Throttle(count, Duration.ofSeconds(1).dividedBy(count), nanoClock);
  }

  /** Returns the time until one more event may pass; 0 if it may at once. */
  public synchronized long nanosUntilFree() {
    return Math.max(0, fullNanos - nanoClock.getAsLong() - burstNanos);
  }

  /** Returns whether one more event may pass. If not, counts it as suppressed. */
  public synchronized boolean take() {
    long nowNanos = nanoClock.getAsLong();
    long usedNanos = Math.max(0, fullNanos - nowNanos);
    if (usedNanos > burstNanos) {
      suppressed++;
      return false;
    }
    fullNanos = nowNanos + usedNanos + intervalNanos;
    return true;
  }

  /** Returns the number of suppressed events, and resets it. */
  public synchronized long takeSuppressed() {
    long since = suppressed;
    suppressed = 0;
    return since;
  }
}
