package dev.starling.core.comms;

import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.port.CommsTransport;
import dev.starling.core.port.Now;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Writes waiting messages to connections, highest priority first, while the connections are ready
 * for them.
 */
final class Outbound {
  /**
   * Minimum time before a busy connection is checked again. It also reports by itself when it is
   * ready.
   */
  private static final long BLOCKED_NANOS = 10_000_000;

  private static final Priority[] UNACKNOWLEDGED = {Priority.HIGH, Priority.NORMAL, Priority.LOW};

  private final CommsPeers peers;
  private final CommsTransport transport;
  private final Relays relays;
  private final Predicate<String> readsBatches;

  /** Peers with queued messages. */
  private final Set<CommsPeer> busy = new LinkedHashSet<>();

  private long incarnation;

  Outbound(
      long incarnation,
      CommsPeers peers,
      CommsTransport transport,
      Relays relays,
      Predicate<String> readsBatches) {
    this.incarnation = incarnation;
    this.peers = peers;
    this.transport = transport;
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

  /** A message was added to a queue of the peer. */
  void handleQueued(Now now, CommsPeer peer) {
    busy.add(peer);
    peers.changed();
    pump(now, peer);
  }

  /** The connection to a node is ready for more messages. */
  void handleReady(Now now, String node) {
    for (CommsPeer peer : busy()) {
      if (peer.node.equals(node) || node.equals(peer.via)) {
        pump(now, peer);
      }
    }
  }

  /** Returns a copy of the set of peers that may have queued messages. */
  List<CommsPeer> busy() {
    return List.copyOf(busy);
  }

  /** Removes a peer with empty queues from the busy set. Also deletes it if it was forgotten. */
  void releaseIfIdle(CommsPeer peer) {
    if (peer.isIdle()) {
      busy.remove(peer);
      if (peer.forgotten) {
        peers.remove(peer);
      }
    }
  }

  /** Drops all queued messages. */
  void close() {
    peers.all().forEach(CommsPeer::close);
    busy.clear();
  }

  /** Sends the queued messages of a peer until its queues are empty or its connection is busy. */
  void pump(Now now, CommsPeer peer) {
    if (sendWaiting(now, peer)) {
      peers.changed();
    }
  }

  /** Returns whether anything was sent. */
  private boolean sendWaiting(Now now, CommsPeer peer) {
    if (!peer.isReachable()) {
      return false;
    }
    if (peer.kind == PeerKind.STARLING) {
      if (peer.incarnation == 0) {
        return false;
      }
      peer.critical.enter(incarnation, peer.incarnation);
      peer.topical.enter(incarnation, peer.incarnation);
    }
    boolean sent = false;
    while (!peer.isIdle()) {
      if (!isReadyForCritical(peer) || !sendCritical(now, peer)) {
        if (!isReady(peer)) {
          transport.awaitReady(nextHop(peer));
          return sent;
        }
        if (!sendNext(peer)) {
          return sent;
        }
      }
      sent = true;
    }
    return sent;
  }

  /** Returns the nanoseconds until something is due for any peer. */
  long untilNextNanos(Now now) {
    long until = Long.MAX_VALUE;
    for (CommsPeer peer : busy) {
      until = Math.min(until, untilNextNanos(now, peer));
    }
    return until;
  }

  private long untilNextNanos(Now now, CommsPeer peer) {
    long until = peer.untilNextNanos(now.nanos());
    return peer.isReachable() && !isReadyForCritical(peer) ? Math.max(until, BLOCKED_NANOS) : until;
  }

  private boolean isReady(CommsPeer peer) {
    return transport.pendingBytes(nextHop(peer)) < CommsManager.READY_BYTES;
  }

  private boolean isReadyForCritical(CommsPeer peer) {
    return transport.committedBytes(nextHop(peer)) < CommsManager.URGENT_BYTES;
  }

  private static String nextHop(CommsPeer peer) {
    return peer.via == null ? peer.node : peer.via;
  }

  private boolean sendCritical(Now now, CommsPeer peer) {
    if (peer.kind == PeerKind.BEAM) {
      QueuedMessage message = peer.plain.poll();
      if (message == null) {
        return false;
      }
      peer.sent++;
      transport.sendPlain(peer.node, message.body, true);
      return true;
    }
    boolean inBatches = peer.via == null && readsBatches.test(peer.node);
    CommsMessage.Relayable message = peer.critical.poll(now.nanos(), inBatches);
    boolean topical = message == null;
    if (topical) {
      message = peer.topical.poll(now.nanos(), true);
    }
    if (message == null) {
      return false;
    }
    peer.sent += message instanceof CommsMessage.Critical critical ? critical.bodies().size() : 0;
    relays.send(peer, incarnation, topical ? new CommsMessage.Topical(message) : message);
    return true;
  }

  private boolean sendNext(CommsPeer peer) {
    for (Priority priority : UNACKNOWLEDGED) {
      QueuedMessage message = peer.queue(priority).poll();
      if (message == null) {
        continue;
      }
      if (peer.kind == PeerKind.STARLING) {
        CommsMessage.Ordinary payload = new CommsMessage.Ordinary(priority, message.body);
        relays.send(
            peer, incarnation, message.topical ? new CommsMessage.Topical(payload) : payload);
        sent(peer, message);
      } else if (message.topical) {
        peer.drop(message, SendOutcome.Reason.NOT_TAKEN);
      } else {
        transport.sendPlain(peer.node, message.body, false);
        sent(peer, message);
      }
      return true;
    }
    return false;
  }

  private static void sent(CommsPeer peer, QueuedMessage message) {
    peer.left(message);
    peer.sent += message.count;
    message.wasSent = true;
    message.complete(SendOutcome.SENT);
  }
}
