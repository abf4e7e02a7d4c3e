package dev.starling.testkit.world;

import java.util.function.LongSupplier;

/**
 * The wall clock of a host. It may be wrong, run fast or slow, jump, or stand still. Restarts of
 * processes do not affect it.
 */
public final class HostClock {
  /** The correct time at the start, in milliseconds since the epoch. */
  public static final long EPOCH_MILLIS = 1_800_000_000_000L;

  private final EventQueue eventQueue;
  private final LongSupplier skippedMillis;
  private long baseNanos;
  private double baseMillis = EPOCH_MILLIS;
  private double rate = 1;

  /**
   * Creates a correct clock.
   *
   * @param skippedMillis skipped time in addition to the virtual time
   */
  HostClock(EventQueue eventQueue, LongSupplier skippedMillis) {
    this.eventQueue = eventQueue;
    this.skippedMillis = skippedMillis;
  }

  /** Returns the displayed time in milliseconds since the epoch. */
  public long millis() {
    long sinceBaseMillis =
        (long) Math.floor(baseMillis + (eventQueue.nowNanos() - baseNanos) / 1e6 * rate);
    return sinceBaseMillis + skippedMillis.getAsLong();
  }

  /** Moves the clock forward, or back if {@code millis} is negative. */
  public void step(long millis) {
    rebase();
    baseMillis += millis;
  }

  /** Sets the speed in seconds per second: 1 is correct, 0 stops the clock. */
  public void setRate(double rate) {
    rebase();
    this.rate = rate;
  }

  /** Sets the clock to the correct time and speed. */
  public void correct() {
    baseNanos = 0;
    baseMillis = EPOCH_MILLIS;
    rate = 1;
  }

  private void rebase() {
    long nowNanos = eventQueue.nowNanos();
    baseMillis += (nowNanos - baseNanos) / 1e6 * rate;
    baseNanos = nowNanos;
  }
}
