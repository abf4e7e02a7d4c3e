package dev.starling.core.overlay;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.port.Now;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Knows which members lack changes, and builds a delta for one when its link has room. Nothing is
 * queued, so a write that is replaced before that moment is never sent.
 */
final class DeltaSender {
  /** Usual maximum size of one batch of changes, in bytes. */
  static final int MAX_BATCH_BYTES = 16_384;

  /** Up to this size, what a member lacks counts as fresh. Beyond it, the member catches up. */
  static final int FRESH_BYTES = 32_768;

  private final OverlayReplica replica;
  private final Map<String, SyncPeer> peers;
  private final Outlet outlet;
  private final Fanout fanout;
  private final MergePause pause;

  /** Members that may lack changes, which become {@link SyncPeer#due} after the pause. */
  private final Set<SyncPeer> pending = new LinkedHashSet<>();

  /** Members that have asked this node to forward changes. */
  private final Set<SyncPeer> followers = new LinkedHashSet<>();

  /**
   * Creates a sender.
   *
   * @param peers the connected members by name
   */
  DeltaSender(
      OverlayReplica replica,
      Map<String, SyncPeer> peers,
      Fanout fanout,
      Outlet outlet,
      MergePause pause) {
    this.pause = pause;
    this.replica = replica;
    this.peers = peers;
    this.fanout = fanout;
    this.outlet = outlet;
  }

  void handleDisconnected(SyncPeer peer) {
    pending.remove(peer);
    followers.remove(peer);
  }

  /** Returns whether the member may lack changes that were not sent yet. */
  boolean isPending(SyncPeer peer) {
    return peer.due || pending.contains(peer);
  }

  /** Returns whether changes of a replica are about to be sent to a member. */
  boolean willSend(SyncPeer peer, Replica writer) {
    return !peer.waits
        && isPending(peer)
        && (writer.equals(replica.self()) || peer.followed.contains(writer));
  }

  void handleAck(Now now, SyncPeer peer, OverlayMessage.Ack ack) {
    if (ack.number() > peer.acknowledged && ack.number() <= peer.number) {
      boolean probed = peer.isProbing();
      peer.acknowledged = ack.number();
      peer.answered(ack.number(), !ack.dropped());
      if (!ack.goOn()) {
        peer.holdBack();
      } else if (probed || peer.urgent) {
        sendTo(now, peer);
      }
    }
  }

  void handleNack(Now now, SyncPeer peer, OverlayMessage.Nack nack) {
    if (nack.number() > peer.number) {
      return;
    }
    peer.acknowledged = Math.max(peer.acknowledged, nack.number());
    if (nack.number() > peer.restarted) {
      peer.restarted = peer.number;
      peer.expectedVector = nack.vector();
      peer.promptedVector = VersionVector.EMPTY;
      peer.answered(nack.number(), false);
      peer.confirmedVector = peer.confirmedVector.join(nack.vector());
      peer.repair();
      sendTo(now, peer);
    }
  }

  void handleFollow(Now now, SyncPeer peer, OverlayMessage.Follow follow) {
    follow.stop().forEach(peer.followed::remove);
    peer.followed.addAll(follow.start());
    VersionVector ours = replica.vector();
    peer.followed.removeIf(
        writer -> ours.get(writer) == 0 || ours.get(writer) == VersionVector.ALL);
    if (peer.followed.isEmpty()) {
      followers.remove(peer);
    } else {
      followers.add(peer);
      peer.probesFirst |= !follow.start().isEmpty();
      sendTo(now, peer);
    }
  }

  /** Sends missing changes to a member, once the pause is over and its link has room. */
  void sendTo(Now now, SyncPeer peer) {
    pending.add(peer);
    pump(now, peer);
  }

  /**
   * Sends the changes of a replica to the members that receive them directly from this node.
   *
   * @param changes the number of new changes; a received delta counts as one
   */
  void sendToTargets(Now now, Replica origin, int changes) {
    for (String node : fanout.targets(origin.node())) {
      SyncPeer peer = peers.get(node);
      if (peer != null) {
        sendNews(now, peer, origin, changes);
      }
    }
    for (SyncPeer peer : followers) {
      if (peer.followed.contains(origin)) {
        sendNews(now, peer, origin, changes);
      }
    }
  }

  private void sendNews(Now now, SyncPeer peer, Replica origin, int changes) {
    peer.unsentChanges += changes;
    boolean overtakes =
        (peer.waits || peer.isCatchingUp())
            && !peer.lagging.contains(origin)
            && peer.news.add(origin);
    if (peer.due && overtakes) {
      outlet.wake(now, peer, false);
    } else if (!peer.due && pending.add(peer)) {
      pump(now, peer);
    }
  }

  /** This node has merged a snapshot, which may contain changes that it forwards. */
  void handleMerged(Now now) {
    followers.forEach(peer -> sendTo(now, peer));
  }

  /** Sends the writes of this node directly to members, and has them acknowledged at once. */
  void hurryOwnWrites(Now now, Collection<String> nodes) {
    List<Dot> written = replica.lastOwnChanges();
    for (String node : nodes) {
      SyncPeer peer = peers.get(node);
      if (peer == null || peer.urgent) {
        continue;
      }
      if (!Synchronizer.containsAll(peer.expectedVector, written)) {
        peer.urgent = true;
        sendTo(now, peer);
      } else if (!written.stream().allMatch(peer::willConfirm)) {
        prompt(now, peer);
      }
    }
  }

  /** Same for all that they lack, to the members that have not confirmed {@code wanted}. */
  void hurryAll(Now now, VersionVector wanted) {
    for (SyncPeer peer : peers.values()) {
      if (!peer.known || peer.waits) {
        continue;
      }
      if (!peer.expectedVector.covers(wanted)) {
        peer.urgent = true;
        peer.wantsAll = true;
        sendTo(now, peer);
      } else if (!peer.confirmedVector.join(peer.promptedVector).covers(wanted)) {
        prompt(now, peer);
      }
    }
  }

  private void prompt(Now now, SyncPeer peer) {
    if (peer.follows && !peer.promptDue) {
      peer.promptDue = true;
      outlet.wake(now, peer, false);
    }
  }

  /** The store has changed. Frequent changes are sent in larger batches. */
  void countChange(Now now) {
    pause.countChange(now);
  }

  /** Makes all changes due that a member lacks, since this node leaves. */
  void handleLeave(SyncPeer peer) {
    pending.remove(peer);
    peer.due = true;
    peer.probesFirst = false;
    peer.probe = 0;
  }

  void advance(Now now) {
    for (SyncPeer peer : List.copyOf(pending)) {
      pump(now, peer);
    }
  }

  long untilNextNanos(Now now) {
    long until = Long.MAX_VALUE;
    for (SyncPeer peer : pending) {
      until = Math.min(until, pause.untilSendNanos(now, peer));
    }
    return until;
  }

  private void pump(Now now, SyncPeer peer) {
    if (peer.expectedVector.equals(replica.vector())) {
      // The member has all changes, so no timer is needed for it.
      peer.unsentChanges = 0;
      peer.caughtUp();
      pending.remove(peer);
    } else if (!peer.known || (peer.waits && peer.news.isEmpty())) {
      pending.remove(peer);
    } else if (pause.untilSendNanos(now, peer) <= 0) {
      pending.remove(peer);
      peer.due = true;
      outlet.wake(now, peer, peer.isCatchingUp() && !peer.hasPressing());
    }
  }

  /**
   * Returns a message that goes before a backlog or a snapshot: a request to confirm what was sent,
   * or all that the member lacks of a writer with few changes. Null if there is none.
   */
  OverlayMessage.@Nullable Changes pollPressing(Now now, SyncPeer peer) {
    OverlayMessage.Changes changes = peer.promptDue ? pollPrompt(peer) : null;
    while (changes == null && !peer.news.isEmpty()) {
      Replica origin = peer.news.iterator().next();
      peer.news.remove(origin);
      DeltaLog.Batch batch =
          replica.records.lacking(
              replica.store(), peer.expectedVector, origin::equals, FRESH_BYTES);
      Delta<OverlayKey, Value.Dictionary> delta = batch.delta();
      if (batch.behind() || batch.more() || (delta != null && !peer.canApply(delta))) {
        peer.lagging.add(origin);
      } else if (delta != null) {
        pause.sent(now, peer);
        changes = changes(peer, delta, peer.hasMore(), peer.urgent);
      }
    }
    return changes;
  }

  /** A delta without changes, which only a member that has all earlier ones can apply. */
  private OverlayMessage.@Nullable Changes pollPrompt(SyncPeer peer) {
    peer.promptDue = false;
    List<Delta.Span> spans = new ArrayList<>();
    replica
        .vector()
        .forEachNewerThan(
            peer.confirmedVector.join(peer.promptedVector),
            (writer, confirmed, upTo) -> {
              long sent = Math.min(peer.expectedVector.get(writer), upTo);
              if (sent > confirmed) {
                spans.add(new Delta.Span(writer, sent, sent));
              }
            });
    return spans.isEmpty()
        ? null
        : changes(peer, new Delta<>(spans, List.of()), peer.hasMore(), true);
  }

  /** Returns the next changes that a member lacks, or an offer; null if there is nothing. */
  @Nullable OverlayMessage poll(Now now, SyncPeer peer, int maxBytes) {
    if (!peer.due || !peer.known || peer.waits || peer.isProbing()) {
      peer.due = false;
      return null;
    }
    Predicate<String> origins = fanout.originsFor(peer.node);
    DeltaLog.Batch batch =
        replica.records.lacking(
            replica.store(),
            peer.expectedVector,
            origin ->
                peer.wantsAll
                    || origins.test(origin.node())
                    || peer.followed.contains(origin)
                    || (peer.urgent && origin.node().equals(replica.node())),
            maxBytes);
    if (batch.behind() || (batch.outdated() && isFetchCheaper(peer, maxBytes))) {
      peer.holdBack();
      return new OverlayMessage.Offer();
    }
    Delta<OverlayKey, Value.Dictionary> delta = batch.delta();
    boolean probes = peer.probesFirst && batch.more() && !peer.urgent;
    boolean awaited = peer.urgent || probes;
    peer.probesFirst = false;
    if (delta != null && batch.more()) {
      peer.backlogBytes += batch.bytes();
    } else {
      peer.caughtUp();
    }
    if (delta == null) {
      peer.unsentChanges = 0;
      return null;
    }
    pause.sent(now, peer);
    OverlayMessage.Changes changes = changes(peer, delta, batch.more(), awaited);
    peer.probe = probes ? changes.number() : 0;
    return changes;
  }

  /** A fetch skips replaced writes, but both nodes read their whole store for it. */
  private boolean isFetchCheaper(SyncPeer peer, int maxBytes) {
    return peer.fetches
        && (maxBytes < MAX_BATCH_BYTES
            || Synchronizer.changesBeyond(replica.vector(), peer.expectedVector)
                > replica.store().size());
  }

  private OverlayMessage.Changes changes(
      SyncPeer peer, Delta<OverlayKey, Value.Dictionary> delta, boolean more, boolean awaited) {
    peer.expect(delta, replica.vector());
    return new OverlayMessage.Changes(
        peer.numberFor(delta, awaited), more, delta, false, peer.follows && !awaited);
  }
}
