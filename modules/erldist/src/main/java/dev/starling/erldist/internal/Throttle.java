package dev.starling.erldist.internal;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits the rate of log lines (token bucket): a burst, then one line per interval. Counts the
 * suppressed lines. Thread-safe.
 */
public final class Throttle {
  private final long intervalNanos;
  private final long burstNanos;
  private final LongSupplier nanoClock;

  /** When a whole burst is available again. */
  private long fullNanos;

  private long suppressed;

  /** Creates a throttle whose first {@code burst} lines pass at once. */
  public Throttle(int burst, Duration interval, LongSupplier nanoClock) {
    this.intervalNanos = interval.toNanos();
    this.burstNanos = (burst - 1) * intervalNanos;
    this.nanoClock = nanoClock;
    this.fullNanos = nanoClock.getAsLong();
  }

  /** Returns whether one more line may be written. If not, counts it as suppressed. */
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

  /** Returns the number of suppressed lines, and resets it. */
  public synchronized long takeSuppressed() {
    long since = suppressed;
    suppressed = 0;
    return since;
  }
}
