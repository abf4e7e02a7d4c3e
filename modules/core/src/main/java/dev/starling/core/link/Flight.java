package dev.starling.core.link;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The marks of a link that are under way, and so the bytes that the peer has not confirmed. */
final class Flight {
  /** Beyond this, the oldest mark is forgotten. The next one confirms its bytes. */
  static final int MAX_MARKS = 1_024;

  /**
   * A mark that was sent.
   *
   * @param bytes all that was written before it
   * @param criticalBytes those of them that belong to critical messages
   * @param underWayBytes those of them that were not known to have arrived
   * @param writingNanos the time in which the latter were written
   */
  record Mark(
      long number,
      long bytes,
      long criticalBytes,
      long underWayBytes,
      long writingNanos,
      long sentNanos) {}

  private final Deque<Mark> marks = new ArrayDeque<>(2);
  private Mark last;
  private Mark confirmed;

  /** Where and when the bytes that are under way began. */
  private long startBytes;

  private long startNanos;

  /**
   * Starts with nothing under way.
   *
   * @param number lower than the number of any mark
   */
  Flight(long number, long nowNanos) {
    this.last = new Mark(number, 0, 0, 0, 0, nowNanos);
    this.confirmed = last;
  }

  /**
   * Adds a mark, and returns its number.
   *
   * @param earlierBytes what was written before this moment. On a link without marks under way, it
   *     may have arrived long ago, and says nothing about the rate
   */
  long add(long bytes, long earlierBytes, long criticalBytes, long nowNanos) {
    if (marks.size() == MAX_MARKS) {
      marks.remove();
    }
    if (marks.isEmpty()) {
      startBytes = earlierBytes;
      startNanos = nowNanos;
    }
    last =
        new Mark(
            last.number() + 1,
            bytes,
            criticalBytes,
            bytes - startBytes,
            nowNanos - startNanos,
            nowNanos);
    marks.add(last);
    return last.number();
  }

  /** Confirms a mark and all before it. Returns null if it is not under way. */
  @Nullable Mark confirm(long number) {
    Mark oldest = marks.peek();
    if (oldest == null || number < oldest.number() || number > last.number()) {
      return null;
    }
    do {
      confirmed = marks.remove();
    } while (confirmed.number() < number);
    startBytes = confirmed.bytes();
    startNanos = confirmed.sentNanos();
    return confirmed;
  }

  Mark last() {
    return last;
  }

  Mark confirmed() {
    return confirmed;
  }

  /** Returns null if all marks are confirmed. */
  @Nullable Mark oldest() {
    return marks.peek();
  }
}
