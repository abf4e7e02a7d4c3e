package dev.starling.core.comms;

import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.link.Links;
import dev.starling.core.link.Passing;
import dev.starling.core.link.Source;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.port.Now;
import dev.starling.core.slice.Agenda;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gives waiting messages to the links when these ask for them. Within a priority, the receivers
 * behind one link take turns, and so do the messages that this node forwards.
 */
final class Outbound implements Source {
  private static final Priority[] PRIORITIES = Priority.values();

  /**
   * With so many critical messages under way, more will follow at once. They wait for the timers at
   * the end of the event loop's turn, and leave in batches.
   */
  private static final int STREAM_MESSAGES = 32;

  /** No peer with queued messages goes without a visit for longer. */
  private static final long REST_NANOS = 1_000_000_000;

  private final CommsPeers peers;
  private final Links links;
  private final Relays relays;
  private final Predicate<String> readsBatches;

  /** Peers with queued messages. */
  private final Set<CommsPeer> busy = new LinkedHashSet<>();

  /**
   * Each turn of the loop visits all of those. In a large fleet, messages may wait for thousands of
   * parked vehicles, so a peer rests here until it changes or something is due.
   */
  private final Agenda resting = new Agenda();

  private final Map<String, Hop> hops = new HashMap<>();
  private long incarnation;
  private boolean gathering;

  /** Makes the writes due that a message must not overtake, and tells whether there are any. */
  private BiPredicate<Now, String> writes = (_, _) -> false;

  /** Those who wait for the link to one node. */
  private static final class Hop {
    /** May contain peers that have become idle, or take another path by now. */
    final Deque<CommsPeer> turns = new ArrayDeque<>(1);

    boolean forwardedFirst;
  }

  Outbound(
      long incarnation,
      CommsPeers peers,
      Links links,
      Relays relays,
      Predicate<String> readsBatches) {
    this.incarnation = incarnation;
    this.peers = peers;
    this.links = links;
    this.relays = relays;
    this.readsBatches = readsBatches;
  }

  /** Returns the incarnation of this node. */
  long incarnation() {
    return incarnation;
  }

  void handleIncarnationChanged(Now now, long higher) {
    incarnation = higher;
    busy().forEach(peer -> pump(now, peer));
  }

  void keepBehind(BiPredicate<Now, String> completedWrites) {
    writes = completedWrites;
  }

  /** Lets the completed writes of this node leave for a neighbor, as far as its link has room. */
  void sendWritesAhead(Now now, String node) {
    if (writes.test(now, node)) {
      links.pull(now, node);
    }
  }

  /** A message was added to a queue of the peer. It leaves within this call if there is room. */
  void handleQueued(Now now, CommsPeer peer, Priority priority) {
    sendWritesAhead(now, peer.node);
    busy.add(peer);
    wake(peer);
    peer.row.changed();
    if (priority == Priority.CRITICAL && peer.criticalInFlight() >= STREAM_MESSAGES) {
      gathering = true;
      return;
    }
    String hop = takeTurn(peer);
    if (hop != null) {
      links.wake(hop, Lane.of(priority));
      links.pull(now, hop);
      if (peer.sweeps) {
        letPass(hop, priority);
      }
    }
  }

  private void letPass(String hop, Priority priority) {
    if (priority != Priority.CRITICAL) {
      links.letPass(hop, Lane.of(priority));
    }
  }

  void handleDisconnected(String node) {
    hops.remove(node);
  }

  /** Returns a copy of the set of peers that may have queued messages. */
  List<CommsPeer> busy() {
    List<CommsPeer> all = new ArrayList<>(busy);
    resting.nodes().forEach(node -> all.add(Objects.requireNonNull(peers.get(node))));
    return all;
  }

  /** Returns the peers to visit now. Each is then passed to {@link #handleVisited}. */
  List<CommsPeer> due(Now now) {
    if (resting.size() > 0) {
      resting
          .takeDue(now.elapsedNanos(), peers.slices)
          .forEach(node -> wake(Objects.requireNonNull(peers.get(node))));
    }
    if (isCrowd()) {
      gathering = true;
      return busy.stream().limit(peers.slices.size()).toList();
    }
    gathering = false;
    return List.copyOf(busy);
  }

  private boolean isCrowd() {
    return busy.size() > peers.slices.size() && peers.hasManyLeaves();
  }

  void handleVisited(Now now, CommsPeer peer) {
    releaseIfIdle(peer);
    if (peers.hasManyLeaves() && busy.remove(peer)) {
      peer.rests = true;
      resting.put(
          peer.node,
          now.elapsedNanos() + Math.min(REST_NANOS, peer.untilNextNanos(now.elapsedNanos())));
    }
  }

  /** Something may be due for a peer earlier than it seemed. */
  void wake(CommsPeer peer) {
    if (peer.rests) {
      peer.rests = false;
      resting.remove(peer.node);
      busy.add(peer);
    }
  }

  /** Removes a peer with empty queues from the busy set. Also deletes it if it was forgotten. */
  void releaseIfIdle(CommsPeer peer) {
    if (peer.isIdle()) {
      wake(peer);
      busy.remove(peer);
      if (peer.forgotten) {
        peers.remove(peer);
      }
    }
  }

  /** Drops all queued messages. */
  void close() {
    busy().forEach(this::wake);
    peers.all().forEach(CommsPeer::close);
    busy.clear();
  }

  /** A peer may have something to send that it had not, or has another path. */
  void pump(Now now, CommsPeer peer) {
    wake(peer);
    String hop = takeTurn(peer);
    if (hop != null) {
      for (Priority priority : PRIORITIES) {
        if (priority == Priority.CRITICAL ? peer.hasCritical() : !peer.queue(priority).isEmpty()) {
          links.wake(hop, Lane.of(priority));
          if (peer.sweeps) {
            letPass(hop, priority);
          }
        }
      }
      links.pull(now, hop);
    }
  }

  /** Returns the node for whose link the peer waits from now on; null if it cannot send. */
  private @Nullable String takeTurn(CommsPeer peer) {
    String hop = hopOf(peer);
    if (hop != null) {
      if (peer.kind == PeerKind.STARLING) {
        peer.critical.enter(incarnation, peer.incarnation);
        peer.topical.enter(incarnation, peer.incarnation);
      }
      Deque<CommsPeer> turns = hops.computeIfAbsent(hop, none -> new Hop()).turns;
      if (!turns.contains(peer)) {
        turns.add(peer);
      }
    }
    return hop;
  }

  private static @Nullable String hopOf(CommsPeer peer) {
    boolean unknown = peer.kind == PeerKind.STARLING && peer.incarnation == 0;
    return unknown || peer.isIdle() ? null : peer.nextHop();
  }

  /** Returns the nanoseconds until something is due for any peer. */
  long untilNextNanos(Now now) {
    long until = gathering ? 0 : resting.untilNextNanos(now.elapsedNanos());
    if (busy.isEmpty()) {
      return until;
    } else if (isCrowd()) {
      return 0;
    }
    for (CommsPeer peer : busy) {
      until = Math.min(until, peer.untilNextNanos(now.elapsedNanos()));
    }
    return until;
  }

  @Override
  public @Nullable Message poll(Now now, String node, Lane lane, int maxBytes) {
    Hop hop = hops.get(node);
    Message message = null;
    if (hop != null) {
      hop.forwardedFirst = !hop.forwardedFirst;
      message = hop.forwardedFirst ? relays.forwarding().poll(now, node, lane) : null;
      for (int i = hop.turns.size(); i > 0 && message == null; i--) {
        CommsPeer peer = hop.turns.remove();
        if (node.equals(hopOf(peer))) {
          hop.turns.add(peer);
          message = poll(now, peer, lane, maxBytes);
          if (message != null) {
            wake(peer);
          } else if (hop.turns.size() > peers.slices.few()
              && lane == Lane.CRITICAL
              && peer.hasOnlyCritical()) {
            // It waits for an acknowledgement or a timer, and either gives it a new turn.
            hop.turns.removeLastOccurrence(peer);
          }
        }
      }
    }
    return message == null ? relays.forwarding().poll(now, node, lane) : message;
  }

  private @Nullable Message poll(Now now, CommsPeer peer, Lane lane, int maxBytes) {
    Message message =
        switch (lane) {
          case CRITICAL -> pollCritical(now, peer, maxBytes);
          case HIGH -> pollOrdinary(now, peer, Priority.HIGH);
          case NORMAL -> pollOrdinary(now, peer, Priority.NORMAL);
          case LOW -> pollOrdinary(now, peer, Priority.LOW);
          case SIGNAL, VOTES, MEMBERS, STATE -> null;
        };
    peer.row.changed();
    return message;
  }

  private @Nullable Message pollCritical(Now now, CommsPeer peer, int maxBytes) {
    peer.dropWithdrawn();
    if (peer.kind == PeerKind.BEAM) {
      QueuedMessage message =
          peer.plain.poll(now.elapsedNanos(), check -> links.checkListener(peer.node, check));
      peer.sent += message == null ? 0 : 1;
      return message == null ? null : new CommsMessage.Ordinary(Priority.CRITICAL, message.body);
    }
    // Messages go before topics only within the base window, or their flood would starve those.
    boolean topicsFirst =
        peer.critical.inFlightBytes() > CriticalWindow.BASE_BYTES + peer.topical.inFlightBytes()
            || peer.critical.inFlight() > CriticalWindow.BASE_MESSAGES + peer.topical.inFlight();
    Message first = pollSession(now, peer, topicsFirst ? peer.topical : peer.critical, maxBytes);
    return first != null
        ? first
        : pollSession(now, peer, topicsFirst ? peer.critical : peer.topical, maxBytes);
  }

  private @Nullable Message pollSession(
      Now now, CommsPeer peer, CriticalSender sender, int maxBytes) {
    boolean inBatches =
        sender == peer.topical || (peer.via == null && readsBatches.test(peer.node));
    CommsMessage.Relayable message = sender.poll(now.elapsedNanos(), inBatches ? maxBytes : 0);
    if (message == null) {
      return null;
    }
    return relays.address(
        peer,
        incarnation,
        sender == peer.topical ? new CommsMessage.Topical(message) : message,
        sender.untilAllExpiredNanos(now.elapsedNanos()));
  }

  private @Nullable Message pollOrdinary(Now now, CommsPeer peer, Priority priority) {
    Deque<QueuedMessage> queue = peer.queue(priority);
    for (QueuedMessage next = queue.poll(); next != null; next = queue.poll()) {
      Message message = release(now, peer, next);
      if (message != null) {
        return message;
      }
    }
    return null;
  }

  @Override
  public @Nullable Message pollPassing(Now now, String node, Passing turn) {
    Flow unfinished = Flow.of(node, turn.unfinished());
    Priority priority =
        turn.lane() == Lane.HIGH
            ? Priority.HIGH
            : turn.lane() == Lane.NORMAL ? Priority.NORMAL : Priority.LOW;
    Hop hop = hops.get(node);
    for (CommsPeer peer : hop == null ? List.<CommsPeer>of() : List.copyOf(hop.turns)) {
      while (peer.sweeps && node.equals(hopOf(peer))) {
        QueuedMessage next =
            peer.overtaking(priority).poll(now, peer.queue(priority), peer.node, unfinished, turn);
        if (next == null) {
          break;
        }
        peer.row.changed();
        Message message = release(now, peer, next);
        if (message != null) {
          return message;
        }
      }
    }
    return relays.forwarding().pollPassing(now, node, unfinished, turn);
  }

  /** Returns a message that has left its queue as the next hop needs it; null if it is dropped. */
  private @Nullable Message release(Now now, CommsPeer peer, QueuedMessage next) {
    long leftNanos = next.untilStaleNanos(now.elapsedNanos());
    if (leftNanos <= 0) {
      peer.dropOutlived(next, next.priority);
      return null;
    }
    if (next.topical && peer.kind == PeerKind.BEAM) {
      peer.drop(next, SendOutcome.Reason.NOT_TAKEN);
      return null;
    }
    CommsMessage.Relayable content = new CommsMessage.Ordinary(next.priority, next.body);
    if (next.topical) {
      content = new CommsMessage.Topical(content);
    }
    if (leftNanos != QueuedMessage.NEVER) {
      String hop = peer.via == null ? peer.node : peer.via;
      content = relays.dating().date(now, hop, content, next.bytes, leftNanos / 1_000_000);
    }
    peer.left(next);
    peer.sent += next.count;
    next.wasSent = true;
    next.complete(SendOutcome.SENT);
    return relays.address(peer, incarnation, content, leftNanos);
  }
}
