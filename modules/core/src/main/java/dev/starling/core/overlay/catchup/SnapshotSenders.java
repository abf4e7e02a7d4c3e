package dev.starling.core.overlay.catchup;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.core.port.Now;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots that members take from this node, one for each. Requests that find no place wait,
 * without a snapshot. Leaves have places of their own, because a slow link holds one for minutes.
 */
public final class SnapshotSenders {
  /** Maximum number of snapshots that are kept for leaves, and as many for other members. */
  static final int MAX_SENDERS = 16;

  /**
   * A snapshot is dropped when its transfer has made no progress for this time. Until then, it
   * keeps everything in memory that was replaced since.
   */
  static final long MAX_IDLE_NANOS = 60_000_000_000L;

  private final OverlayReplica replica;
  private final Map<String, SnapshotSender> senders = new LinkedHashMap<>();
  private final WaitingRequests waitingLeaves = new WaitingRequests();
  private final WaitingRequests waitingOthers = new WaitingRequests();

  public SnapshotSenders(OverlayReplica replica) {
    this.replica = replica;
  }

  /** Returns whether a member is taking a snapshot. */
  public boolean isRunning(SyncPeer peer) {
    return senders.containsKey(peer.node());
  }

  /** Returns the next answer for a member; null if there is none. */
  public @Nullable OverlayMessage poll(Now now, SyncPeer peer, int maxBytes) {
    SnapshotSender sender = senders.get(peer.node());
    return sender == null ? null : sender.poll(now, maxBytes);
  }

  /**
   * A member begins or ends a transfer.
   *
   * @throws IllegalArgumentException if its ranges do not ascend to the last hash
   */
  public void handleFetch(Now now, SyncPeer peer, OverlayMessage.Fetch fetch) {
    SnapshotSender former = senders.remove(peer.node());
    if (former != null && former.hasSentAll()) {
      queue(peer.isLeaf()).forget(peer);
    }
    queue(peer.isLeaf()).withdraw(peer);
    if (fetch.held().isEmpty()) {
      return;
    }
    SnapshotSender sender = snapshot(fetch.exchange(), peer);
    // Also for a request that will wait, so that a wrong one fails now.
    sender.fetched(now, fetch.held());
    if (makeRoom(peer.isLeaf())) {
      senders.put(peer.node(), sender);
    } else {
      enqueue(peer, withSharedNames(fetch));
    }
  }

  /** Thousands of leaves may wait, whose vectors have the same names of replicas. */
  private OverlayMessage.Fetch withSharedNames(OverlayMessage.Fetch fetch) {
    return new OverlayMessage.Fetch(
        fetch.exchange(),
        fetch.held().stream()
            .map(it -> new OverlayMessage.Held(it.next(), it.vector().sharing(replica.vector())))
            .toList());
  }

  public void handleInspect(Now now, SyncPeer peer, OverlayMessage.Inspect inspect) {
    SnapshotSender sender = senders.get(peer.node());
    if (sender != null && sender.exchange == inspect.exchange()) {
      sender.inspected(now, inspect);
    }
  }

  private SnapshotSender snapshot(long exchange, SyncPeer peer) {
    return new SnapshotSender(exchange, peer.isLeaf(), replica.store(), peer.theirVector());
  }

  private WaitingRequests queue(boolean ofLeaves) {
    return ofLeaves ? waitingLeaves : waitingOthers;
  }

  private void enqueue(SyncPeer peer, OverlayMessage.Fetch request) {
    queue(peer.isLeaf()).put(new WaitingRequests.Request(peer, request));
  }

  /**
   * Starts the transfer for a waiting request that has a place now. Must be called until it returns
   * null whenever a transfer may have ended, so that no later request takes the place.
   *
   * @return its receiver; null if there is none
   */
  public @Nullable SyncPeer startWaiting(Now now) {
    SyncPeer other = startWaiting(now, false);
    return other == null ? startWaiting(now, true) : other;
  }

  private @Nullable SyncPeer startWaiting(Now now, boolean forLeaf) {
    if (queue(forLeaf).isEmpty() || !makeRoom(forLeaf)) {
      return null;
    }
    WaitingRequests.Request first = queue(forLeaf).takeFirst();
    handleFetch(now, first.peer(), first.message());
    return first.peer();
  }

  /** Returns whether a place of that sort is free. */
  private boolean makeRoom(boolean forLeaf) {
    return senders.values().stream().filter(it -> it.isForLeaf == forLeaf).count() < MAX_SENDERS;
  }

  public void handleDisconnected(SyncPeer peer) {
    queue(peer.isLeaf()).forget(peer);
    senders.remove(peer.node());
  }

  public void advance(Now now) {
    senders.values().removeIf(sender -> sender.idleNanos(now) > MAX_IDLE_NANOS);
  }
}
