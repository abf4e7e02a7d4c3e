package dev.starling.core.comms;

import dev.starling.core.api.Link;
import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SendOutcome.Reason;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.slice.Listing;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The link to one node, and the messages that wait for it. */
final class CommsPeer {
  /** How long messages wait for a new connection before they are relayed or dropped. */
  private static final long DIAL_WAIT_NANOS = 2_000_000_000L;

  /** The queues are searched for stale messages at most this often. None of those is sent. */
  private static final long SWEEP_NANOS = 100_000_000;

  final String node;

  /** Must learn of each change that {@link #snapshot} shows. */
  final Listing.Row row;

  final LinkGauge gauge = new LinkGauge();
  final CriticalSender critical;

  /** The critical messages of topics. They wait while the node is not a Starling node. */
  final CriticalSender topical;

  final PlainSender plain = new PlainSender();

  /** Created on demand, since a node of a large swarm sends messages to few others. */
  private final Map<Priority, Deque<QueuedMessage>> waiting = new EnumMap<>(Priority.class);

  /** Null until messages with a lifetime have to wait, and after each sweep. */
  private @Nullable Map<Priority, Overtaking<QueuedMessage>> overtaking;

  /** A critical message of the outbox that must not leave, or not again; usually null. */
  @Nullable QueuedMessage withdrawn;

  boolean connected;
  PeerKind kind = PeerKind.STARLING;

  /** Incarnation of the process that is connected, or that relays report; 0 if unknown. */
  long incarnation;

  long creation;
  long rttNanos = -1;
  double loss;

  /**
   * The relay through which messages are sent; null if they are sent directly, or if there is no
   * path.
   */
  @Nullable String via;

  /** Whether pings on the connection get no answers, so that a relay is the better path. */
  boolean unanswered;

  /** Whether nothing else arrives on the connection either. */
  boolean silent;

  /** Whether messages wait because the other node may close the connection. */
  boolean closing;

  /** Whether messages of all priorities wait for a new connection, until {@link #dialEndNanos}. */
  boolean dialing;

  private long dialEndNanos;

  /** Whether a message with a lifetime may wait. None ends before {@link #sweepNanos}. */
  boolean sweeps;

  private long sweepNanos;
  boolean forgotten;

  /** Whether messages wait, but {@link Outbound} visits this peer only when something is due. */
  boolean rests;

  private final QueuedTotal ofAll;
  final Tally queued = new Tally();

  /** How many of the queued messages belong to topics. */
  final Tally queuedTopical = new Tally();

  final Tally queuedBytes = new Tally();

  /** Without those that the {@link CriticalSender}s count. */
  long sent;

  long dropped;

  /** Total size of the messages that wait for all nodes. */
  static final class QueuedTotal {
    final Tally bytes = new Tally();

    /** Messages that have left a queue because their time had passed. */
    long expired;

    /** See {@link CommsManager#outlivedMessages}. */
    long outlived;
  }

  CommsPeer(String node, long firstNumber, QueuedTotal ofAll, Listing.Row row) {
    this.row = row;
    this.node = node;
    this.ofAll = ofAll;
    this.critical = new CriticalSender(firstNumber);
    this.topical = new CriticalSender(firstNumber);
  }

  /** Sets the process. Publications that have waited for an earlier one need not cross the link. */
  void setProcess(long nextIncarnation, long nextCreation) {
    if (creation != 0 && creation != nextCreation) {
      topical
          .removeWaiting(message -> message.awaitsReturn)
          .forEach(message -> drop(message, Reason.NOT_TAKEN));
    }
    incarnation = nextIncarnation;
    creation = nextCreation;
  }

  /** Messages take another path now. */
  void pathChanged() {
    critical.pathChanged();
    topical.pathChanged();
  }

  /**
   * Returns the node whose connection carries the messages now; null without a path. A silent
   * connection is used while there is no relay, because silence can also be a full buffer.
   */
  @Nullable String nextHop() {
    return via != null ? via : connected && !closing ? node : null;
  }

  boolean isReachable() {
    return nextHop() != null;
  }

  /** Returns whether a relay should carry the messages, if there is one. */
  boolean wantsRelay() {
    return connected ? unanswered && kind == PeerKind.STARLING : !dialing;
  }

  void awaitDial(long nowNanos) {
    dialing = true;
    dialEndNanos = nowNanos + DIAL_WAIT_NANOS;
  }

  long untilDialEndsNanos(long nowNanos) {
    return dialing ? dialEndNanos - nowNanos : QueuedMessage.NEVER;
  }

  LinkQuality quality() {
    return silent || via != null ? LinkQuality.DISCONNECTED : gauge.quality();
  }

  boolean isIdle() {
    return queuedMessages() == 0;
  }

  int queuedMessages() {
    return (int) queued.downTo(Priority.LOW);
  }

  /** Adds a message to the queue for its priority, and sets until when it waits. */
  void enqueue(long nowNanos, QueuedMessage message, Priority priority, CommsConfig config) {
    message.priority = priority;
    count(priority, message.count, message.bytes);
    if (priority == Priority.CRITICAL) {
      message.deadlineNanos = nowNanos + config.criticalDeadline().toNanos();
      if (message.topical) {
        topical.add(message);
      } else if (kind == PeerKind.STARLING) {
        critical.add(message);
      } else {
        plain.add(message);
      }
    } else {
      message.patient = priority != Priority.HIGH || isReachable();
      message.deadlineNanos = nowNanos + config.highPriorityWait().toNanos();
      message.queuedNanos = nowNanos;
      queue(priority).add(message);
      sweepIn(nowNanos, message.lifetimeNanos);
    }
  }

  private void sweepIn(long nowNanos, long nanos) {
    if (nanos < untilSweepNanos(nowNanos)) {
      sweeps = true;
      sweepNanos = nowNanos + nanos;
    }
  }

  private long untilSweepNanos(long nowNanos) {
    return sweeps ? sweepNanos - nowNanos : QueuedMessage.NEVER;
  }

  private void dropStale(long nowNanos) {
    sweeps = false;
    overtaking = null;
    for (Priority priority : waiting.keySet()) {
      Queue<QueuedMessage> queue = queue(priority);
      List<QueuedMessage> stale = new ArrayList<>();
      queue.removeIf(message -> message.untilStaleNanos(nowNanos) <= 0 && stale.add(message));
      for (QueuedMessage message : queue) {
        sweepIn(nowNanos, Math.max(message.untilStaleNanos(nowNanos), SWEEP_NANOS));
      }
      stale.forEach(message -> dropOutlived(message, priority));
    }
  }

  /** The lifetime that the sender has chosen is over. */
  void dropOutlived(QueuedMessage message, Priority priority) {
    ofAll.outlived += message.topical || priority == Priority.LOW ? 0 : 1;
    drop(message, Reason.EXPIRED);
  }

  /** Drops the {@link #withdrawn} message if it waits to be sent. */
  void dropWithdrawn() {
    QueuedMessage message = withdrawn;
    if (message != null
        && message.number == 0
        && (plain.removeWaiting(message) || !critical.removeWaiting(message::equals).isEmpty())) {
      drop(message, Reason.EXPIRED);
    }
  }

  int criticalInFlight() {
    return critical.inFlight() + topical.inFlight();
  }

  boolean hasOnlyCritical() {
    return queued.downTo(Priority.CRITICAL) == queuedMessages();
  }

  boolean hasCritical() {
    return !critical.isEmpty() || !topical.isEmpty() || !plain.isEmpty();
  }

  /** Sets the kind. Critical messages that wait are sent in the way that fits it. */
  void setKind(PeerKind next) {
    if (kind != next) {
      kind = next;
      if (next == PeerKind.STARLING) {
        plain.drain().forEach(critical::add);
      } else {
        critical.drain().forEach(plain::add);
      }
    }
  }

  void left(QueuedMessage message) {
    count(message.priority, -message.count, -message.bytes);
  }

  void left(ReleasedSpace released) {
    count(Priority.CRITICAL, -released.messages(), -released.bytes());
  }

  private void count(Priority priority, long messages, long bytes) {
    queued.add(priority, messages);
    queuedBytes.add(priority, bytes);
    ofAll.bytes.add(priority, bytes);
  }

  /** Passes an acknowledgement to one of the two sessions. */
  void handleAck(long nowNanos, CriticalSender session, CommsMessage.CriticalAck ack) {
    session.window.setPath(via != null, rttNanos);
    left(session.handleAck(nowNanos, ack));
  }

  /** Drops messages whose time has passed, and notes which probes are due. */
  void advance(long nowNanos) {
    critical.advance(nowNanos);
    topical.advance(nowNanos);
    expired(critical.expire(nowNanos));
    expired(topical.expire(nowNanos));
    expired(plain.expire(nowNanos));
    Queue<QueuedMessage> high = queue(Priority.HIGH);
    while (!high.isEmpty() && high.element().untilExpiredNanos(nowNanos) <= 0) {
      QueuedMessage message = high.remove();
      if (message.untilStaleNanos(nowNanos) <= 0) {
        dropOutlived(message, Priority.HIGH);
      } else {
        drop(message, Reason.EXPIRED);
      }
    }
    if (untilSweepNanos(nowNanos) <= 0) {
      dropStale(nowNanos);
    }
  }

  private void expired(ReleasedSpace released) {
    dropped += released.messages();
    ofAll.expired += released.messages();
    left(released);
  }

  /**
   * The node is no longer reachable. Messages of high priority wait for a limited time, and those
   * of lower priority are dropped.
   */
  void unreachable(long nowNanos, long patienceNanos) {
    for (QueuedMessage message : queue(Priority.HIGH)) {
      message.patient = false;
      message.deadlineNanos = nowNanos + patienceNanos;
    }
    dropLower(Reason.NOT_CONNECTED);
  }

  void reachable() {
    if (!isIdle()) {
      queue(Priority.HIGH).forEach(message -> message.patient = true);
    }
  }

  void dropLower(Reason reason) {
    for (Priority priority : new Priority[] {Priority.NORMAL, Priority.LOW}) {
      if (!connected || !quality().carries(priority)) {
        for (Iterator<QueuedMessage> all = queue(priority).iterator(); all.hasNext(); ) {
          QueuedMessage message = all.next();
          all.remove();
          drop(message, reason);
        }
      }
    }
  }

  /** This restricted leaf has lost its grant for the node. Topics have grants of their own. */
  void dropForbidden() {
    List<QueuedMessage> forbidden = new ArrayList<>(critical.drain());
    waiting.values().forEach(queue -> queue.removeIf(each -> !each.topical && forbidden.add(each)));
    forbidden.forEach(message -> drop(message, Reason.NOT_ALLOWED));
  }

  void drop(QueuedMessage message, Reason reason) {
    row.changed();
    left(message);
    dropped += message.count;
    ofAll.expired += reason == Reason.EXPIRED ? message.count : 0;
    message.complete(SendOutcome.dropped(reason));
  }

  void close() {
    row.changed();
    SendOutcome closed = SendOutcome.dropped(Reason.CLOSED);
    critical.close(closed);
    topical.close(closed);
    plain.drain().forEach(message -> message.complete(closed));
    waiting.values().forEach(queue -> queue.forEach(message -> message.complete(closed)));
    waiting.values().forEach(Queue::clear);
    for (Priority priority : Priority.values()) {
      count(priority, -queued.downTo(priority), -queuedBytes.downTo(priority));
    }
  }

  Overtaking<QueuedMessage> overtaking(Priority priority) {
    if (overtaking == null) {
      overtaking = new EnumMap<>(Priority.class);
    }
    return overtaking.computeIfAbsent(priority, none -> new Overtaking<>());
  }

  Deque<QueuedMessage> queue(Priority priority) {
    Deque<QueuedMessage> queue = waiting.get(priority);
    return queue != null ? queue : waiting.computeIfAbsent(priority, none -> new ArrayDeque<>(0));
  }

  long untilNextNanos(long nowNanos) {
    long until = Math.min(critical.untilNextNanos(nowNanos), topical.untilNextNanos(nowNanos));
    until = Math.min(until, plain.untilExpiredNanos(nowNanos));
    until = Math.min(until, untilDialEndsNanos(nowNanos));
    until = Math.min(until, untilSweepNanos(nowNanos));
    QueuedMessage high = queue(Priority.HIGH).peek();
    return high == null ? until : Math.min(until, high.untilExpiredNanos(nowNanos));
  }

  Link snapshot() {
    return new Link(
        node,
        quality(),
        rttNanos < 0 ? OptionalLong.empty() : OptionalLong.of(rttNanos),
        loss,
        via,
        sent + critical.sent() + topical.sent(),
        dropped,
        queuedMessages());
  }
}
