package dev.starling.core.link;

/** Measures, in intervals, what a link carries and for how long it is full. */
final class Usage {
  /** A link that is full for this long is overloaded. It recovers three times as fast. */
  static final long OVERLOAD_NANOS = 30_000_000_000L;

  private static final long MIN_INTERVAL_NANOS = 1_000_000_000;

  /** A link counts as full in an interval in which it is so for this share of the time. */
  private static final double FULL_SHARE = 0.8;

  /** More than the renewals and digests of an idle swarm need. */
  private static final double IDLE_BYTES_PER_SECOND = 300;

  /** A link counts as idle at most this long after its last data. */
  private static final double LINGER_SECONDS = 6;

  private long dataBytes;
  private long dataNanos;

  /** How long a link at the idle rate would still need for the data. */
  private double dataSeconds;

  private long startNanos;
  private long confirmedBytes;
  private long queuedBytes;
  private boolean interrupted;

  private boolean full;
  private long changedNanos;
  private long fullNanos;

  private double bytesPerSecond;
  private double capacityBytesPerSecond;
  private long overloadNanos;
  private boolean mostlyFull;
  private boolean overloaded;

  Usage(long nowNanos) {
    this.startNanos = nowNanos;
    this.dataNanos = nowNanos;
    this.changedNanos = nowNanos - OVERLOAD_NANOS;
  }

  /** Sets whether something waits for room. */
  void setFull(long nowNanos, boolean next) {
    if (next != full) {
      fullNanos = fullNanos(nowNanos);
      full = next;
      changedNanos = nowNanos;
    }
  }

  /** Takes the count of all bytes that were written so far, without signals. */
  void wrote(long nowNanos, long allDataBytes) {
    double leftSeconds = Math.max(0, dataSeconds - (nowNanos - dataNanos) / 1e9);
    dataSeconds =
        Math.min(leftSeconds + (allDataBytes - dataBytes) / IDLE_BYTES_PER_SECOND, LINGER_SECONDS);
    dataBytes = allDataBytes;
    dataNanos = nowNanos;
  }

  /** Returns whether the link has lately written enough to cause a queue. */
  boolean carriesData() {
    return dataSeconds > LINGER_SECONDS / 2;
  }

  private long fullNanos(long nowNanos) {
    return fullNanos + (full ? Math.min(nowNanos - changedNanos, nowNanos - startNanos) : 0);
  }

  boolean wasFullSince(long nanos) {
    return full || changedNanos - nanos >= 0;
  }

  /** Nothing got through for a while, so this interval says nothing about the rate. */
  void interrupted() {
    interrupted = true;
  }

  void confirmed(long bytes, boolean metQueue) {
    queuedBytes += metQueue ? bytes : 0;
    confirmedBytes += bytes;
  }

  /** Returns whether the interval is long enough to hold several windows. */
  boolean isOver(long nowNanos, long roundTripNanos) {
    return nowNanos - startNanos >= Math.max(MIN_INTERVAL_NANOS, 4 * roundTripNanos);
  }

  /**
   * Begins the next interval. Returns whether the link was full at any time in the last one.
   *
   * @param flowing false if an interruption may have just begun
   */
  boolean next(long nowNanos, boolean flowing) {
    long nanos = nowNanos - startNanos;
    boolean wasFull = wasFullSince(startNanos);
    bytesPerSecond = confirmedBytes * 1e9 / nanos;
    // A link that confirms nothing is silent, not slow.
    mostlyFull = fullNanos(nowNanos) >= FULL_SHARE * nanos && confirmedBytes > 0 && !interrupted;
    if (mostlyFull) {
      // Without a queue of ours, the window was the limit and not the path.
      boolean pathWasFull = 2 * queuedBytes >= confirmedBytes;
      if (flowing && pathWasFull) {
        boolean similar = Math.abs(bytesPerSecond - capacityBytesPerSecond) < bytesPerSecond / 2;
        capacityBytesPerSecond =
            similar ? (3 * capacityBytesPerSecond + bytesPerSecond) / 4 : bytesPerSecond;
      }
      overloadNanos =
          pathWasFull
              ? Math.min(overloadNanos + nanos, OVERLOAD_NANOS)
              : Math.max(overloadNanos - nanos, 0);
    } else {
      if (capacityBytesPerSecond > 0 && bytesPerSecond > 2 * capacityBytesPerSecond) {
        capacityBytesPerSecond = 0;
      }
      overloadNanos = Math.max(overloadNanos - 3 * nanos, 0);
    }
    overloaded = overloadNanos == OVERLOAD_NANOS || (overloaded && overloadNanos > 0);
    startNanos = nowNanos;
    confirmedBytes = 0;
    queuedBytes = 0;
    interrupted = false;
    fullNanos = 0;
    return wasFull;
  }

  /** Returns what was confirmed in the last interval. */
  double bytesPerSecond() {
    return bytesPerSecond;
  }

  /** Returns what the link carried when it was last full; 0 if unknown, or clearly outdated. */
  double capacityBytesPerSecond() {
    return capacityBytesPerSecond;
  }

  /** Returns whether the link was full for most of the last interval, or has been for as long. */
  boolean isBacklogged(long nowNanos) {
    return mostlyFull || (full && nowNanos - changedNanos >= MIN_INTERVAL_NANOS);
  }

  boolean isOverloaded() {
    return overloaded;
  }
}
