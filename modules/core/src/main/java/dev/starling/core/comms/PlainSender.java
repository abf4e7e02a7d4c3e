package dev.starling.core.comms;

import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SendOutcome.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Critical messages to one plain BEAM node, which does not acknowledge them. A message counts as
 * delivered when the node answers a ping that was sent after it, unless it has <i>bounced</i>.
 *
 * <p>Erlang drops a message for a name that no process has. So a <i>check</i> precedes the
 * messages, which the node answers only if the listener is missing, and before any later ping.
 * Messages behind a failed check have bounced. Then nothing is sent until a check before a ping has
 * passed.
 */
final class PlainSender {
  /** Messages that leave within this time share a check. */
  private static final long CHECK_NANOS = 1_000_000;

  /** Smaller messages are written at once. */
  private static final long FRAGMENT_BYTES = 1_024;

  /** A message whose fragments take longer is checked again at its end. */
  private static final long LONG_TRANSFER_NANOS = 50_000_000;

  private final Deque<QueuedMessage> inFlight = new ArrayDeque<>(0);
  private final Deque<QueuedMessage> waiting = new ArrayDeque<>(0);

  private long checks;
  private long checkedNanos;
  private boolean mayShareCheck;

  /** The message that was taken last, until the link asks for the next. */
  private @Nullable QueuedMessage leaving;

  /** The failed checks since the listener was last found. */
  private long failures;

  /** While there are failures, the ping behind a check that has not failed; otherwise 0. */
  private long probingPing;

  /** Returns whether messages have waited for the listener for longer than a restart takes. */
  boolean lacksListener() {
    return failures > 1 && !isEmpty();
  }

  /** Returns whether the last thing known of the listener is that it was missing. */
  boolean isHeld() {
    return failures > 0;
  }

  boolean isEmpty() {
    return inFlight.isEmpty() && waiting.isEmpty();
  }

  int size() {
    return inFlight.size() + waiting.size();
  }

  void add(QueuedMessage message) {
    if (isEmpty()) {
      sendAgain(); // What was known of the listener may be old.
    }
    waiting.add(message);
  }

  /** Removes a message unless it is in flight. Returns whether it has waited. */
  boolean removeWaiting(QueuedMessage message) {
    return waiting.remove(message);
  }

  /** Returns the next message, which must be written before anything else. */
  @Nullable QueuedMessage poll(long nowNanos, LongConsumer check) {
    if (leaving != null
        && leaving.bytes > FRAGMENT_BYTES
        && leaving.followedBy == 0
        && nowNanos - leaving.sentNanos >= LONG_TRANSFER_NANOS) {
      check.accept(leaving.check);
    }
    QueuedMessage message = isHeld() ? null : waiting.poll();
    leaving = message;
    if (message != null) {
      if (!mayShareCheck || nowNanos - checkedNanos >= CHECK_NANOS) {
        mayShareCheck = true;
        checkedNanos = nowNanos;
        check.accept(++checks);
      }
      message.check = checks;
      message.bounced = false;
      message.sentNanos = nowNanos;
      message.wasSent = true;
      message.followedBy = 0;
      inFlight.add(message);
    }
    return message;
  }

  /** Moves all sent messages back to the queue, since they may not have arrived. */
  void sendAgain() {
    failures = 0;
    probingPing = 0;
    mayShareCheck = false;
    leaving = null;
    while (!inFlight.isEmpty()) {
      waiting.addFirst(inFlight.removeLast());
    }
  }

  /** A check has found no listener. */
  void handleFailed(long check) {
    for (QueuedMessage message : inFlight) {
      if (message.check == check) {
        message.bounced = true;
        failures = Math.max(failures, 1);
      }
    }
    if (probingPing != 0 && check == checks) {
      probingPing = 0;
      failures++;
    }
  }

  /** A ping is about to be sent after all messages in flight. */
  void pinged(long sequence, LongConsumer check) {
    if (isHeld() && probingPing == 0 && !isEmpty()) {
      probingPing = sequence;
      check.accept(++checks);
    }
    for (QueuedMessage message : inFlight) {
      if (message.followedBy == 0) {
        message.followedBy = sequence;
      }
    }
  }

  ReleasedSpace answered(long sequence) {
    if (isEmpty()) {
      return ReleasedSpace.NOTHING;
    }
    List<QueuedMessage> delivered = new ArrayList<>();
    inFlight.removeIf(each ->
        !each.bounced
            && each.followedBy != 0
            && each.followedBy <= sequence
            && delivered.add(each));
    if (probingPing != 0 && probingPing <= sequence) {
      sendAgain();
    }
    delivered.forEach(each -> each.complete(SendOutcome.DELIVERED));
    return new ReleasedSpace(
        delivered.size(), delivered.stream().mapToLong(each -> each.bytes).sum());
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
    sendAgain();
    Deque<QueuedMessage> all = new ArrayDeque<>(waiting);
    waiting.clear();
    return all;
  }
}
