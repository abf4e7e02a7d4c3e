package dev.starling.core.comms;

import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SendOutcome.Reason;
import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sending side of critical messages to one Starling node. Keeps them in order until the
 * receiver has handled them or they expire.
 *
 * <p>{@code inFlight} contains the messages that were sent in this session, with consecutive
 * numbers; those in {@code waiting} follow. Messages expire in this order, since all have the same
 * timeout. After the path has changed, only probes are sent until it is {@code verified}. The
 * answer to a probe contains the number from which to continue.
 */
final class CriticalSender {
  static final int MAX_IN_FLIGHT = CriticalReceiver.MAX_OPEN;
  static final long MAX_IN_FLIGHT_BYTES = 256 << 10;

  /** Maximum size of several messages that are sent as one. Other messages cannot overtake it. */
  private static final long MAX_BATCH_BYTES = 8 << 10;

  private static final long FIRST_PAUSE_NANOS = 1_000_000_000;
  private static final long LONGEST_PAUSE_NANOS = 8_000_000_000L;

  private final Deque<QueuedMessage> inFlight = new ArrayDeque<>(0);
  private final Deque<QueuedMessage> waiting = new ArrayDeque<>(0);
  private long session;
  private long receiver;
  private long inFlightBytes;

  /** The number of the next new message. */
  private long next;

  /** The number of the next message to send; lower than {@link #next} if some are sent again. */
  private long cursor;

  private long accepted;
  private boolean verified = true;
  private long pauseNanos = FIRST_PAUSE_NANOS;

  /** When to send a probe if there is no acknowledgement before. */
  private long askNanos;

  private boolean asked;

  /**
   * Starts without messages.
   *
   * @param first number of the first message
   */
  CriticalSender(long first) {
    this.next = first;
    this.cursor = first;
    this.accepted = first - 1;
  }

  /** Returns a number that is higher than all used ones. */
  long next() {
    return next;
  }

  boolean isEmpty() {
    return inFlight.isEmpty() && waiting.isEmpty();
  }

  void add(QueuedMessage message) {
    waiting.add(message);
  }

  /**
   * Switches to the session between two incarnations, if it is not the current one.
   *
   * @param sender incarnation of this node
   * @param to incarnation of the receiver
   */
  void enter(long sender, long to) {
    if (sender == session && to == receiver) {
      return;
    }
    session = sender;
    receiver = to;
    restart();
  }

  /** Starts a new session. All messages that were not delivered are sent again. */
  void restart() {
    requeue();
    // Numbers are never reused, because the same session may be entered again later.
    cursor = next;
    accepted = next - 1;
    verified = true;
    asked = false;
  }

  /** Moves all sent messages back to the queue. */
  private void requeue() {
    while (!inFlight.isEmpty()) {
      QueuedMessage message = inFlight.removeLast();
      message.again = true;
      message.number = 0;
      waiting.addFirst(message);
    }
    inFlightBytes = 0;
  }

  /** Removes and returns all undelivered messages, in order. */
  Deque<QueuedMessage> drain() {
    requeue();
    cursor = next;
    Deque<QueuedMessage> all = new ArrayDeque<>(waiting);
    waiting.clear();
    return all;
  }

  /** Messages take another path now. Earlier ones may be lost, or may arrive after later ones. */
  void pathChanged(long nowNanos) {
    verified = inFlight.isEmpty();
    pauseNanos = FIRST_PAUSE_NANOS;
    asked = false;
    askNanos = nowNanos;
  }

  /**
   * Returns the next message to send now; null if there is none.
   *
   * @param inBatches whether the receiver reads several messages in one
   */
  CommsMessage.@Nullable Relayable poll(long nowNanos, boolean inBatches) {
    if (inFlight.isEmpty()) {
      verified = true;
    } else if (verified && nowNanos - askNanos >= 0) {
      verified = false;
      asked = false;
      askNanos = nowNanos;
    }
    if (!verified) {
      if (asked && nowNanos - askNanos < 0) {
        return null;
      }
      asked = true;
      askNanos = nowNanos + pauseNanos;
      pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
      return new CommsMessage.CriticalProbe(session, receiver, floor());
    }
    if (cursor < next) {
      return send(nowNanos, List.of(nextToResend()));
    }
    List<QueuedMessage> batch = nextToSend(inBatches ? CommsMessage.Critical.MAX_BODIES : 1);
    return batch.isEmpty() ? null : send(nowNanos, batch);
  }

  private List<QueuedMessage> nextToSend(int most) {
    List<QueuedMessage> batch = new ArrayList<>();
    long batchBytes = 0;
    QueuedMessage message = waiting.peek();
    while (message != null
        && hasSpaceFor(message)
        && (batch.isEmpty()
            || (batch.size() < most
                && batchBytes + message.bytes <= MAX_BATCH_BYTES
                && message.again == batch.get(0).again))) {
      waiting.remove();
      message.number = next++;
      message.wasSent = true;
      inFlight.add(message);
      inFlightBytes += message.bytes;
      batchBytes += message.bytes;
      batch.add(message);
      message = waiting.peek();
    }
    return batch;
  }

  private boolean hasSpaceFor(QueuedMessage message) {
    return inFlight.isEmpty()
        || (inFlight.size() < MAX_IN_FLIGHT
            && inFlightBytes + message.bytes <= MAX_IN_FLIGHT_BYTES);
  }

  private QueuedMessage nextToResend() {
    for (QueuedMessage message : inFlight) {
      if (message.number >= cursor) {
        return message;
      }
    }
    throw new IllegalStateException("nothing has the number " + cursor);
  }

  private CommsMessage.Critical send(long nowNanos, List<QueuedMessage> batch) {
    QueuedMessage first = batch.get(0);
    cursor = first.number + batch.size();
    askNanos = nowNanos + pauseNanos;
    List<Value> bodies = new ArrayList<>(batch.size());
    for (QueuedMessage message : batch) {
      bodies.add(message.body);
    }
    return new CommsMessage.Critical(session, receiver, first.number, floor(), first.again, bodies);
  }

  private long floor() {
    QueuedMessage first = inFlight.peek();
    return first == null ? next : first.number;
  }

  /** Processes an acknowledgement. Returns the space of the messages that it confirms. */
  ReleasedSpace handleAck(long nowNanos, CommsMessage.CriticalAck ack) {
    if (ack.session() != session
        || ack.receiver() != receiver
        || ack.accepted() >= next
        || ack.handled() > ack.accepted()) {
      return ReleasedSpace.NOTHING;
    }
    int count = 0;
    long bytes = 0;
    while (!inFlight.isEmpty() && inFlight.element().number <= ack.handled()) {
      QueuedMessage delivered = inFlight.remove();
      count++;
      bytes += delivered.bytes;
      delivered.complete(
          ack.refused().contains(delivered.number)
              ? SendOutcome.dropped(Reason.NOT_TAKEN)
              : SendOutcome.DELIVERED);
    }
    inFlightBytes -= bytes;
    if (count > 0 || ack.accepted() > accepted) {
      pauseNanos = FIRST_PAUSE_NANOS;
    }
    accepted = Math.max(accepted, ack.accepted());
    if (!verified) {
      verified = true;
      cursor = accepted + 1;
    }
    cursor = Math.max(cursor, floor());
    askNanos = nowNanos + pauseNanos;
    return new ReleasedSpace(count, bytes);
  }

  /** Drops messages whose deadline has passed. */
  ReleasedSpace expire(long nowNanos) {
    int count = 0;
    long bytes = 0;
    for (QueuedMessage head = head(); head != null && nowNanos - head.deadlineNanos >= 0; ) {
      count++;
      bytes += head.bytes;
      if (inFlight.isEmpty()) {
        waiting.remove();
      } else {
        inFlight.remove();
        inFlightBytes -= head.bytes;
        cursor = Math.max(cursor, floor());
      }
      head.complete(SendOutcome.dropped(Reason.EXPIRED));
      head = head();
    }
    return new ReleasedSpace(count, bytes);
  }

  private @Nullable QueuedMessage head() {
    return inFlight.isEmpty() ? waiting.peek() : inFlight.peek();
  }

  /** Returns the nanoseconds until {@link #poll} or {@link #expire} is due. */
  long untilNextNanos(long nowNanos, boolean reachable) {
    QueuedMessage head = head();
    long until = head == null ? QueuedMessage.NEVER : head.untilExpiredNanos(nowNanos);
    return reachable && !inFlight.isEmpty() ? Math.min(until, askNanos - nowNanos) : until;
  }

  /** Drops all messages. */
  void close(SendOutcome outcome) {
    for (QueuedMessage head = head(); head != null; head = head()) {
      (inFlight.isEmpty() ? waiting : inFlight).remove();
      head.complete(outcome);
    }
    inFlightBytes = 0;
  }
}
