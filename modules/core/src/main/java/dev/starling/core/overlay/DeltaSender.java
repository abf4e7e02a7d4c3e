package dev.starling.core.overlay;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Sends changes to the members that lack them, as fast as each member acknowledges them. */
final class DeltaSender {
  /** Maximum size of one batch of changes, in bytes. */
  static final int MAX_BATCH_BYTES = 16_384;

  /**
   * Maximum number of messages with remaining changes sent to each member when this node leaves.
   */
  private static final int MAX_LAST_BATCHES = 1_024;

  private final OverlayReplica replica;
  private final Map<String, SyncPeer> peers;
  private final ProtocolEffects effects;
  private final Fanout fanout;
  private final FlowControl flow;

  /** Members that may lack changes, which are sent as soon as the flow control allows it. */
  private final Set<SyncPeer> pending = new LinkedHashSet<>();

  /**
   * Creates a sender.
   *
   * @param peers the connected members by name
   */
  DeltaSender(
      OverlayReplica replica,
      Map<String, SyncPeer> peers,
      long syncNanos,
      ProtocolEffects effects) {
    this.replica = replica;
    this.peers = peers;
    this.effects = effects;
    this.fanout = new Fanout(replica.node());
    this.flow = new FlowControl(syncNanos);
  }

  void setTree(@Nullable ForwardingTree tree) {
    fanout.setTree(tree);
  }

  void handleConnected(String node) {
    fanout.add(node);
  }

  void handleDisconnected(SyncPeer peer) {
    pending.remove(peer);
    fanout.remove(peer.node);
  }

  /** Returns whether the member may lack changes that were not sent yet. */
  boolean isPending(SyncPeer peer) {
    return pending.contains(peer);
  }

  void handleAck(Now now, SyncPeer peer, OverlayMessage.Ack ack) {
    if (ack.number() > peer.acknowledged && ack.number() <= peer.number) {
      peer.acknowledged = ack.number();
      peer.answered(ack.number(), !ack.dropped());
      peer.recentAcks.count(now);
      peer.waits |= !ack.goOn();
      sendTo(now, peer);
    }
  }

  void handleNack(Now now, SyncPeer peer, OverlayMessage.Nack nack) {
    if (nack.number() > peer.restarted && nack.number() <= peer.number) {
      peer.acknowledged = Math.max(peer.acknowledged, nack.number());
      peer.restarted = peer.number;
      peer.expectedVector = nack.vector();
      peer.answered(nack.number(), false);
      peer.confirmedVector = peer.confirmedVector.join(nack.vector());
      peer.wantsAll = true;
      sendTo(now, peer);
    }
  }

  /** Sends missing changes to a member, now or once the flow control allows it. */
  void sendTo(Now now, SyncPeer peer) {
    pending.add(peer);
    pump(now, peer);
  }

  /**
   * Sends the changes of a node to the members that receive them directly from this one.
   *
   * @param changes the number of new changes; a received delta counts as one
   */
  void sendToTargets(Now now, String origin, int changes) {
    for (String node : fanout.targets(origin)) {
      SyncPeer peer = peers.get(node);
      if (peer != null) {
        peer.unsentChanges += changes;
        if (pending.add(peer)) {
          pump(now, peer);
        }
      }
    }
  }

  /**
   * Sends the writes of this node without a pause.
   *
   * @param toAll whether members that usually receive them through others get them directly, too
   */
  void hurryOwnWrites(Now now, boolean toAll) {
    List<Dot> written = replica.lastOwnChanges();
    for (String node : toAll ? peers.keySet() : fanout.targets(replica.node())) {
      SyncPeer peer = peers.get(node);
      if (peer != null && !peer.urgent && !Synchronizer.containsAll(peer.expectedVector, written)) {
        peer.urgent = true;
        sendTo(now, peer);
      }
    }
  }

  /**
   * Sends all that they lack to the members that lack a part of {@code wanted}, without a pause.
   */
  void hurryAll(Now now, VersionVector wanted) {
    for (SyncPeer peer : peers.values()) {
      if (peer.known && !peer.waits && !peer.expectedVector.covers(wanted)) {
        peer.urgent = true;
        peer.wantsAll = true;
        sendTo(now, peer);
      }
    }
  }

  /** The store has changed. Frequent changes are sent in larger batches. */
  void countChange(Now now) {
    flow.countChange(now);
  }

  /** Sends all remaining changes to all members, since this node leaves. */
  void handleLeave(Now now) {
    for (SyncPeer peer : peers.values()) {
      for (int i = 0; i < MAX_LAST_BATCHES && peer.known && !peer.waits && send(now, peer); i++) {
        pending.remove(peer);
      }
    }
  }

  void advance(Now now) {
    for (SyncPeer peer : List.copyOf(pending)) {
      pump(now, peer);
    }
  }

  long untilNextNanos(Now now) {
    long until = Long.MAX_VALUE;
    for (SyncPeer peer : pending) {
      until = Math.min(until, flow.untilSendNanos(now, peer));
    }
    return until;
  }

  private void pump(Now now, SyncPeer peer) {
    if (peer.expectedVector.equals(replica.vector())) {
      // The member has all changes, so no timer is needed for it.
      peer.unsentChanges = 0;
      peer.hasMore = false;
      peer.wantsAll = false;
      peer.urgent = false;
      pending.remove(peer);
    } else if (!peer.known || peer.waits) {
      pending.remove(peer);
    } else if (flow.untilSendNanos(now, peer) <= 0 && !send(now, peer)) {
      pending.remove(peer);
    }
  }

  /**
   * Sends as many missing changes as fit into one message. Returns false if there is nothing to
   * send.
   */
  private boolean send(Now now, SyncPeer peer) {
    int changes = peer.unsentChanges;
    peer.unsentChanges = 0;
    Predicate<String> origins = fanout.originsFor(peer.node);
    DeltaLog.Batch batch =
        replica.records.lacking(
            replica.vector(),
            peer.expectedVector,
            origin ->
                peer.wantsAll
                    || origins.test(origin.node())
                    || (peer.urgent && origin.node().equals(replica.node())),
            MAX_BATCH_BYTES);
    if (batch.behind()) {
      peer.waits = true;
      effects.send(peer.node, new OverlayMessage.Offer());
      return false;
    }
    Delta<OverlayKey, Value.Dictionary> delta = batch.delta();
    peer.hasMore = batch.more();
    peer.wantsAll &= batch.more();
    peer.urgent &= batch.more();
    if (delta == null) {
      return false;
    }
    peer.expect(delta, replica.vector());
    flow.sent(now, peer, changes);
    sendLives(peer.node, replica.expiry.lives(now, delta));
    effects.send(peer.node, new OverlayMessage.Changes(peer.numberFor(delta), batch.more(), delta));
    return true;
  }

  /** Sends for how long entries remain valid, which has to arrive before the entries. */
  void sendLives(String node, List<OverlayMessage.RemainingLife> lives) {
    if (!lives.isEmpty()) {
      effects.send(node, new OverlayMessage.RemainingLives(lives));
    }
  }
}
