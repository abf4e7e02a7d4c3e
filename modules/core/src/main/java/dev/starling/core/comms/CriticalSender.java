package dev.starling.core.comms;

import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SendOutcome.Reason;
import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The sending side of critical messages to one Starling node. Keeps them in order until the
 * receiver has handled them or they expire.
 *
 * <p>{@code inFlight} contains the messages that were sent in this session, with consecutive
 * numbers; those in {@code waiting} follow. Messages expire in this order, since all have the same
 * timeout.
 *
 * <p>A probe follows the messages in their lane, so its answer shows which of them will never
 * arrive. Only those are sent again. After the path has changed, only probes are sent until it is
 * {@code verified}.
 */
final class CriticalSender {
  /** Maximum size of several messages that are sent as one. */
  private static final long MAX_BATCH_BYTES = 8 << 10;

  private static final long FIRST_PAUSE_NANOS = 1_000_000_000;
  private static final long LONGEST_PAUSE_NANOS = 8_000_000_000L;

  final CriticalWindow window = new CriticalWindow();

  private final Deque<QueuedMessage> inFlight = new ArrayDeque<>(0);
  private final Deque<QueuedMessage> waiting = new ArrayDeque<>(0);
  private long session;
  private long receiver;
  private long inFlightBytes;

  /** How many messages of users were sent, including repetitions. */
  private long sent;

  /** The number of the next new message. */
  private long next;

  /** The number of the next message to send; lower than {@link #next} if some are sent again. */
  private long cursor;

  private long accepted;
  private boolean verified = true;
  private long pauseNanos = FIRST_PAUSE_NANOS;

  /** When a probe is due if nothing more is acknowledged before. */
  private long askNanos;

  private boolean probeDue;

  /** The number of the last probe. */
  private long probes;

  /**
   * Whether probes await an answer. Any will do, since they may wait longer than their interval.
   */
  private boolean asked;

  /** The first of those, and the last message that was sent before it. */
  private long firstAsked;

  private long askedUpTo;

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

  int inFlight() {
    return inFlight.size();
  }

  long inFlightBytes() {
    return inFlightBytes;
  }

  long sent() {
    return sent;
  }

  int size() {
    return inFlight.size() + waiting.size();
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
    window.reset();
    requeue();
    // Numbers are never reused, because the same session may be entered again later.
    cursor = next;
    accepted = next - 1;
    verified = true;
    asked = false;
    probeDue = false;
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

  /** Removes and returns the matching ones of the messages that have no number yet. */
  List<QueuedMessage> removeWaiting(Predicate<QueuedMessage> which) {
    List<QueuedMessage> removed = waiting.stream().filter(which).toList();
    waiting.removeIf(which);
    return removed;
  }

  /** Messages take another path now. Earlier ones may be lost, or may arrive after later ones. */
  void pathChanged() {
    window.reset();
    verified = inFlight.isEmpty();
    probeDue = !verified;
    pauseNanos = FIRST_PAUSE_NANOS;
    asked = false;
  }

  void advance(long nowNanos) {
    probeDue |= !inFlight.isEmpty() && nowNanos - askNanos >= 0;
  }

  /**
   * Returns the next message to send now; null if there is none.
   *
   * @param maxBatchBytes the size up to which several messages are sent as one
   */
  CommsMessage.@Nullable Relayable poll(long nowNanos, long maxBatchBytes) {
    if (inFlight.isEmpty()) {
      verified = true;
      probeDue = false;
      askNanos = nowNanos + pauseNanos;
    }
    if (probeDue) {
      probeDue = false;
      if (!asked) {
        asked = true;
        firstAsked = probes + 1;
        askedUpTo = cursor - 1;
      }
      askNanos = nowNanos + pauseNanos;
      pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
      return new CommsMessage.CriticalProbe(session, receiver, floor(), ++probes);
    }
    if (!verified) {
      return null;
    }
    if (cursor < next) {
      QueuedMessage lost = nextToResend();
      return lost == null ? null : send(List.of(lost));
    }
    if (waiting.isEmpty()) {
      return null;
    }
    List<QueuedMessage> batch = nextToSend(nowNanos, Math.min(maxBatchBytes, MAX_BATCH_BYTES));
    return batch.isEmpty() ? null : send(batch);
  }

  private List<QueuedMessage> nextToSend(long nowNanos, long maxBytes) {
    List<QueuedMessage> batch =
        new ArrayList<>(Math.min(waiting.size(), CommsMessage.Critical.MAX_BODIES));
    long batchBytes = 0;
    QueuedMessage message = waiting.peek();
    while (message != null
        && hasSpaceFor(message)
        && (batch.isEmpty()
            || (batch.size() < CommsMessage.Critical.MAX_BODIES
                && batchBytes + message.bytes <= maxBytes
                && message.again == batch.get(0).again))) {
      waiting.remove();
      message.number = next++;
      message.wasSent = true;
      message.sentNanos = nowNanos;
      inFlight.add(message);
      inFlightBytes += message.bytes;
      batchBytes += message.bytes;
      batch.add(message);
      message = waiting.peek();
    }
    if (message != null && !hasSpaceFor(message)) {
      window.handleFull(next - 1);
    }
    return batch;
  }

  private boolean hasSpaceFor(QueuedMessage message) {
    return window.holds(inFlight.size() + 1, inFlightBytes + message.bytes);
  }

  /** Returns null if the window has shrunk, and does not hold that message yet. */
  private @Nullable QueuedMessage nextToResend() {
    int count = 0;
    long bytes = 0;
    for (QueuedMessage message : inFlight) {
      count++;
      bytes += message.bytes;
      if (message.number >= cursor) {
        return window.holds(count, bytes) ? message : null;
      }
    }
    throw new IllegalStateException("nothing has the number " + cursor);
  }

  private CommsMessage.Critical send(List<QueuedMessage> batch) {
    QueuedMessage first = batch.get(0);
    cursor = first.number + batch.size();
    List<Value> bodies = new ArrayList<>(batch.size());
    for (QueuedMessage message : batch) {
      bodies.add(message.body);
      sent += message.count;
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
    boolean anyFailed = false;
    while (!inFlight.isEmpty()
        && (inFlight.element().number <= ack.handled()
            || ack.refused().contains(inFlight.element().number))) {
      QueuedMessage delivered = inFlight.remove();
      window.handleConfirmed(nowNanos, delivered);
      count += delivered.count;
      bytes += delivered.bytes;
      SendOutcome outcome = outcomeOf(delivered, ack);
      anyFailed |= outcome.reason() == Reason.HANDLER_FAILED;
      delivered.complete(outcome);
    }
    inFlightBytes -= bytes;
    window.handleOffer(ack.window());
    boolean progress = count > 0 || ack.accepted() > accepted;
    accepted = Math.max(accepted, ack.accepted());
    if (asked && ack.probe() >= firstAsked) {
      asked = false;
      if (!verified || accepted < askedUpTo) {
        window.reset();
        cursor = accepted + 1;
        verified = true;
        progress = true;
      }
    }
    cursor = Math.max(cursor, Math.max(accepted + 1, floor()));
    if (progress && verified) {
      probeDue = false;
      pauseNanos = FIRST_PAUSE_NANOS;
      askNanos = nowNanos + pauseNanos;
    }
    // Until it learns the new floor, the receiver repeats each failure in all acknowledgements.
    probeDue |= anyFailed;
    return new ReleasedSpace(count, bytes);
  }

  private static SendOutcome outcomeOf(QueuedMessage message, CommsMessage.CriticalAck ack) {
    if (!ack.refused().contains(message.number)) {
      return SendOutcome.DELIVERED;
    } else if (message.topical) {
      return SendOutcome.dropped(Reason.NOT_TAKEN);
    }
    return SendOutcome.dropped(
        message.number <= ack.handled() ? Reason.HANDLER_FAILED : Reason.EXPIRED);
  }

  /** Drops messages whose deadline has passed. */
  ReleasedSpace expire(long nowNanos) {
    int count = 0;
    long bytes = 0;
    for (QueuedMessage head = head(); head != null && nowNanos - head.deadlineNanos >= 0; ) {
      count += head.count;
      bytes += head.bytes;
      if (inFlight.isEmpty()) {
        waiting.remove();
      } else {
        inFlight.remove();
        inFlightBytes -= head.bytes;
        window.reset();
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

  /** Returns the nanoseconds until {@link #advance} or {@link #expire} is due. */
  long untilNextNanos(long nowNanos) {
    QueuedMessage head = head();
    long until = head == null ? QueuedMessage.NEVER : head.untilExpiredNanos(nowNanos);
    return probeDue || inFlight.isEmpty() ? until : Math.min(until, askNanos - nowNanos);
  }

  /** Returns for how long anything that was sent so far is of use. */
  long untilAllExpiredNanos(long nowNanos) {
    return inFlight.isEmpty() ? 0 : inFlight.getLast().untilExpiredNanos(nowNanos);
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
