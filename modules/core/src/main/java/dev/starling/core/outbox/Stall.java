package dev.starling.core.outbox;

import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/**
 * Adds up the time in which the receivers of a backlog are reachable, and confirm nothing. A
 * disconnection only interrupts that. Otherwise an order that makes its receiver restart would run
 * again and again, and block the later ones untold.
 */
final class Stall {
  private static final long OVERDUE_NANOS = 300_000_000_000L;

  /**
   * A receiver that has not answered for longer is parked, and does not merely restart. Its path is
   * no measure: that of a leaf that pings rarely outlasts it, and the two times would fire an
   * alert.
   */
  private static final long PARKED_NANOS = 600_000_000_000L;

  /** A body may travel as slowly as 200 bytes a second. */
  private static final long NANOS_PER_BYTE = 5_000_000;

  /** What the first pending message waits for. */
  enum Wait {
    /** A path, or the date. */
    OTHER,
    TRANSFER,
    VERDICT
  }

  private @Nullable Pending first;

  /** What is left of the time that the first message has for its transfer. */
  private long transferNanos;

  private long waitedNanos;
  private long tickNanos;
  private long contacts;
  private long contactNanos;
  private boolean isReachable;

  Stall(Now now) {
    skipTo(now);
    contactNanos = now.nanos() - PARKED_NANOS;
  }

  /** The time without ticks is no stall. */
  void skipTo(Now now) {
    tickNanos = now.nanos();
  }

  /**
   * Called about once a second.
   *
   * @param oldest the first pending message
   * @param progress whether a message was confirmed since the last call
   * @param heard how often a receiver has been heard
   */
  void tick(Now now, @Nullable Pending oldest, Wait wait, boolean progress, long heard) {
    long passedNanos = now.nanos() - tickNanos;
    tickNanos = now.nanos();
    if (oldest != null && !oldest.equals(first)) {
      transferNanos = oldest.letter.bytes() * NANOS_PER_BYTE;
    }
    first = oldest;
    contactNanos = heard == contacts ? contactNanos : now.nanos();
    contacts = heard;
    isReachable = wait != Wait.OTHER;
    if (progress || oldest == null) {
      waitedNanos = 0;
    } else if (isReachable) {
      transferNanos = wait == Wait.TRANSFER ? transferNanos : 0;
      waitedNanos += Math.max(0, passedNanos - transferNanos);
      transferNanos = Math.max(0, transferNanos - passedNanos);
    }
  }

  /**
   * If the message has outlived a process of its receiver, it may have been the cause, so the next
   * one is not blamed. Other cancels must not hide a missing handler.
   */
  void handleCanceled(Pending message) {
    waitedNanos = message.equals(first) && message.isRepeat() ? 0 : waitedNanos;
  }

  /** Returns the first message if the stall is a problem, as of the last tick; otherwise null. */
  @Nullable Pending overdue() {
    boolean isParked = !isReachable && tickNanos - contactNanos >= PARKED_NANOS;
    return waitedNanos >= OVERDUE_NANOS && !isParked ? first : null;
  }
}
