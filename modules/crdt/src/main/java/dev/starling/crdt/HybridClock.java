package dev.starling.crdt;

import java.util.function.LongSupplier;

/**
 * A hybrid logical clock. Its stamps ascend, are above every stamp that the clock has observed, and
 * stay close to the wall clock.
 *
 * <p>A stamp has 64 bits: 48 bits of milliseconds since the epoch, then a 16-bit counter for events
 * within one millisecond. An overflow of the counter carries into the milliseconds, so stamps
 * ascend as plain numbers at any rate.
 *
 * <p>A remote stamp that is ahead of the wall clock by more than {@link #boundMillis} does not
 * advance this clock. Otherwise one replica with a wrong clock would advance the clocks of all
 * others. Such a stamp still orders the write that carries it, and a write that replaces that write
 * gets a higher stamp ({@link #nextAfter}).
 *
 * <p>Source: S. S. Kulkarni et al., Logical Physical Clocks, 2014.
 *
 * <p>Mutable and not thread-safe.
 */
public final class HybridClock {
  /** One minute, in milliseconds. */
  public static final long DEFAULT_BOUND_MILLIS = 60_000;

  /**
   * The highest stamp, far beyond any wall clock. A write that replaces one with this stamp gets
   * the same stamp. That is harmless: which writes a change replaces follows from what its writer
   * had seen, not from stamps.
   */
  public static final long MAX_STAMP = 1L << 62;

  private static final int COUNTER_BITS = 16;
  private static final long MAX_MILLIS = (1L << 47) - 1;

  private final Replica replica;
  private final LongSupplier wallMillis;
  private final long boundMillis;
  private long last;
  private long issued;

  private HybridClock(Replica replica, LongSupplier wallMillis, long boundMillis) {
    this.replica = replica;
    this.wallMillis = wallMillis;
    this.boundMillis = boundMillis;
  }

  /**
   * Creates a clock with the default bound.
   *
   * @param wallMillis returns milliseconds since the epoch, such as {@code
   *     System::currentTimeMillis}; may jump in either direction
   */
  public static HybridClock of(Replica replica, LongSupplier wallMillis) {
    return of(replica, wallMillis, DEFAULT_BOUND_MILLIS);
  }

  /**
   * Creates a clock.
   *
   * @param wallMillis returns milliseconds since the epoch; may jump in either direction
   * @param boundMillis how far a remote stamp may be ahead of the wall clock, at least 0
   */
  public static HybridClock of(Replica replica, LongSupplier wallMillis, long boundMillis) {
    if (boundMillis < 0) {
      throw new IllegalArgumentException(
          "the bound must not be negative, got " + boundMillis + " ms");
    }
    return new HybridClock(replica, wallMillis, boundMillis);
  }

  /** Returns the replica that uses this clock. */
  public Replica replica() {
    return replica;
  }

  /** Returns how far a remote stamp may be ahead of the wall clock, in milliseconds. */
  public long boundMillis() {
    return boundMillis;
  }

  /**
   * Returns a stamp for a local event, above every stamp that this clock has returned or accepted.
   */
  public long next() {
    return nextAfter(last);
  }

  /**
   * Same as {@link #next}, but the result is also above {@code stamp}. If {@code stamp} is beyond
   * the bound, it does not advance this clock: later stamps may be lower than the result, and two
   * writes that replace the same write get equal stamps.
   */
  public long nextAfter(long stamp) {
    issued++;
    long wall = wall();
    boolean beyond = isBeyondBound(stamp, wall);
    last = Math.max(Math.max(above(last), wall), beyond ? 0 : above(stamp));
    return beyond ? above(stamp) : last;
  }

  private static long above(long stamp) {
    return Math.min(stamp, MAX_STAMP - 1) + 1;
  }

  /**
   * Returns the number of stamps issued so far. It orders writes of this replica that have equal
   * stamps.
   */
  public long issued() {
    return issued;
  }

  /**
   * Advances this clock to a remote stamp.
   *
   * @return false if the stamp is ahead of the wall clock by more than the bound, and was ignored
   */
  public boolean observe(long stamp) {
    if (isBeyondBound(stamp, wall())) {
      return false;
    }
    last = Math.max(last, stamp);
    return true;
  }

  /**
   * Advances this clock to {@code stamp}, which this replica issued before a restart. The bound
   * does not apply.
   */
  public void resumeAfter(long stamp) {
    last = Math.max(last, stamp);
  }

  /** Returns the highest stamp issued or accepted so far. */
  public long last() {
    return last;
  }

  private boolean isBeyondBound(long stamp, long wall) {
    return stamp > last && millisOf(stamp) - millisOf(wall) > boundMillis;
  }

  private long wall() {
    return stamp(Math.max(0, Math.min(MAX_MILLIS, wallMillis.getAsLong())), 0);
  }

  /**
   * Returns the stamp for a point in time.
   *
   * @param millis since the epoch
   */
  public static long stamp(long millis, int counter) {
    return (millis << COUNTER_BITS) + counter;
  }

  /** Returns the time part of a stamp, in milliseconds since the epoch. */
  public static long millisOf(long stamp) {
    return stamp >> COUNTER_BITS;
  }

  /** Returns the counter part of a stamp, 0 to 65,535. */
  public static int counterOf(long stamp) {
    return (int) (stamp & ((1 << COUNTER_BITS) - 1));
  }
}
