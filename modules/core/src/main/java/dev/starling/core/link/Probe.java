package dev.starling.core.link;

/**
 * One attempt to measure the path with nothing of ours ahead: the link lets its queue drain, and
 * then sends a mark.
 */
final class Probe {
  /** Why a link probes, which decides what it waits for and what the result shows. */
  enum Kind {
    /** The link is no part of the queue, and only waits while the others drain theirs. */
    WATCH,
    /** A queue of about the usual length drains in a known time. */
    SHORT,
    /** Traffic that fits the link is held only briefly, so a longer queue may still be its own. */
    PARTIAL,
    /** A long queue has drained when its last mark is confirmed. */
    LONG,
    /** The same out of turn, because the queue has suddenly grown. */
    SUDDEN
  }

  private enum Phase {
    DRAINING,
    AWAITING_RECEIPT,
    MEASURING
  }

  private final Kind kind;
  private final long drainedNanos;
  private final long waitBeforeNanos;
  private long leastWaitNanos;

  /** The bytes before this place have arrived, or have had the time to. */
  private long drainedBytes;

  private Phase phase = Phase.DRAINING;

  /** The mark that ends the phase: the last one before the probe, and later its own. */
  private long mark;

  Probe(Kind kind, long drainedNanos, Flight.Mark last, PathDelay delay) {
    this.waitBeforeNanos = delay.recentWaitNanos();
    this.leastWaitNanos = delay.waitNanos();
    this.kind = kind;
    this.drainedNanos = drainedNanos;
    this.mark = isThorough() ? last.number() : 0;
    this.drainedBytes = last.bytes();
  }

  Kind kind() {
    return kind;
  }

  /** Returns whether the probe waits until all that was under way has arrived. */
  boolean isThorough() {
    return kind == Kind.LONG || kind == Kind.SUDDEN;
  }

  /** Returns the bytes of pings and urgent messages that may be ahead of the mark of this probe. */
  long aheadBytes(Flight.Mark own) {
    return own.bytes() - drainedBytes;
  }

  boolean holdsBack() {
    return kind != Kind.WATCH && phase != Phase.MEASURING;
  }

  long untilNextNanos(long nowNanos) {
    return phase == Phase.DRAINING ? drainedNanos - nowNanos : Long.MAX_VALUE;
  }

  /** Returns whether the mark of this probe is due. */
  boolean advance(long nowNanos, long confirmedMark) {
    if (untilNextNanos(nowNanos) <= 0) {
      phase = Phase.AWAITING_RECEIPT;
    }
    return phase == Phase.AWAITING_RECEIPT && confirmedMark >= mark;
  }

  void handleSent(long number, long confirmedBytes) {
    drainedBytes = Math.max(drainedBytes, confirmedBytes);
    phase = Phase.MEASURING;
    mark = number;
  }

  /** A mark before that of the probe was confirmed. */
  void handleEarlierMark(long waitNanos) {
    leastWaitNanos = Math.min(leastWaitNanos, waitNanos);
  }

  long leastWaitNanos() {
    return leastWaitNanos;
  }

  long waitBeforeNanos() {
    return waitBeforeNanos;
  }

  boolean endsWith(long confirmedMark) {
    return phase == Phase.MEASURING && confirmedMark >= mark;
  }
}
