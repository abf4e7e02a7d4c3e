package dev.starling.core.comms;

import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SendOutcome.Reason;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Critical messages to one plain BEAM node, which does not acknowledge them. A message counts as
 * delivered when the node answers a ping that was sent after it.
 */
final class PlainSender {
  private final Deque<QueuedMessage> inFlight = new ArrayDeque<>(0);
  private final Deque<QueuedMessage> waiting = new ArrayDeque<>(0);

  boolean isEmpty() {
    return inFlight.isEmpty() && waiting.isEmpty();
  }

  int size() {
    return inFlight.size() + waiting.size();
  }

  void add(QueuedMessage message) {
    waiting.add(message);
  }

  /** Removes a message unless it is in flight. Returns whether it has waited. */
  boolean removeWaiting(QueuedMessage message) {
    return waiting.remove(message);
  }

  @Nullable QueuedMessage poll() {
    QueuedMessage message = waiting.poll();
    if (message != null) {
      message.wasSent = true;
      message.followedBy = 0;
      inFlight.add(message);
    }
    return message;
  }

  /** Moves all sent messages back to the queue, since they may not have arrived. */
  void disconnected() {
    while (!inFlight.isEmpty()) {
      waiting.addFirst(inFlight.removeLast());
    }
  }

  /** A ping is sent after all messages in flight. */
  void pinged(long sequence) {
    for (QueuedMessage message : inFlight) {
      if (message.followedBy == 0) {
        message.followedBy = sequence;
      }
    }
  }

  ReleasedSpace answered(long sequence) {
    int count = 0;
    long bytes = 0;
    while (!inFlight.isEmpty()
        && inFlight.element().followedBy != 0
        && inFlight.element().followedBy <= sequence) {
      QueuedMessage delivered = inFlight.remove();
      count++;
      bytes += delivered.bytes;
      delivered.complete(SendOutcome.DELIVERED);
    }
    return new ReleasedSpace(count, bytes);
  }

  ReleasedSpace expire(long nowNanos) {
    int count = 0;
    long bytes = 0;
    for (QueuedMessage head = head(); head != null && nowNanos - head.deadlineNanos >= 0; ) {
      count++;
      bytes += head.bytes;
      (inFlight.isEmpty() ? waiting : inFlight).remove();
      head.complete(SendOutcome.dropped(Reason.EXPIRED));
      head = head();
    }
    return new ReleasedSpace(count, bytes);
  }

  private @Nullable QueuedMessage head() {
    return inFlight.isEmpty() ? waiting.peek() : inFlight.peek();
  }

  long untilExpiredNanos(long nowNanos) {
    QueuedMessage head = head();
    return head == null ? QueuedMessage.NEVER : head.untilExpiredNanos(nowNanos);
  }

  /** Removes and returns all undelivered messages, in order. */
  Deque<QueuedMessage> drain() {
    disconnected();
    Deque<QueuedMessage> all = new ArrayDeque<>(waiting);
    waiting.clear();
    return all;
  }
}
