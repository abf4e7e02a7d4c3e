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
   */
  record Mark(long number, long bytes, long criticalBytes, long sentNanos) {}

  private final Deque<Mark> marks = new ArrayDeque<>(2);
  private Mark last;
  private Mark confirmed;

  /**
   * Starts with nothing under way.
   *
   * @param number lower than the number of any mark
   */
  Flight(long number, long nowNanos) {
    this.last = new Mark(number, 0, 0, nowNanos);
    this.confirmed = last;
  }

  /** Adds a mark, and returns its number. */
  long add(long bytes, long criticalBytes, long nowNanos) {
    if (marks.size() == MAX_MARKS) {
      marks.remove();
    }
    last = new Mark(last.number() + 1, bytes, criticalBytes, nowNanos);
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
