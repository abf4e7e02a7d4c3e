package dev.starling.core.overlay.catchup;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.core.port.Now;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The snapshots that members take from this node, one for each. */
public final class SnapshotSenders {
  /** Maximum number of snapshots that are kept for other members. */
  static final int MAX_SENDERS = 16;

  /**
   * A snapshot is dropped when its transfer has made no progress for this time. Until then, it
   * keeps everything in memory that was replaced since.
   */
  static final long MAX_IDLE_NANOS = 60_000_000_000L;

  private final OverlayReplica replica;
  private final RandomGenerator random;
  private final Map<String, SnapshotSender> senders = new LinkedHashMap<>();

  public SnapshotSenders(OverlayReplica replica, RandomGenerator random) {
    this.replica = replica;
    this.random = random;
  }

  /** Returns whether a member is taking a snapshot. */
  public boolean isRunning(SyncPeer peer) {
    SnapshotSender sender = senders.get(peer.node());
    return sender != null && sender.isRunning();
  }

  /** Returns the number of ranges that a member which pulls has not answered. */
  public int unanswered(SyncPeer peer) {
    SnapshotSender sender = senders.get(peer.node());
    return sender == null ? 0 : sender.unanswered();
  }

  /** Returns the next answer for a member; null if there is none. */
  public @Nullable OverlayMessage poll(Now now, SyncPeer peer, int maxBytes) {
    SnapshotSender sender = senders.get(peer.node());
    return sender == null ? null : sender.poll(now, maxBytes);
  }

  public void handlePull(Now now, SyncPeer peer, OverlayMessage.Pull asked) {
    SnapshotSender sender = senders.get(peer.node());
    if ((sender != null && sender.isOutdated(peer, asked.exchange())) || !makeRoomFor(peer)) {
      return;
    }
    senders.remove(peer.node());
    boolean fresh = sender == null || sender.exchange != asked.exchange();
    if (sender == null || fresh) {
      sender = snapshot(random.nextLong(1, Long.MAX_VALUE), peer);
    }
    senders.put(peer.node(), sender);
    sender.pulled(now, peer, fresh ? 0 : asked.next());
  }

  public void handleFetch(Now now, SyncPeer peer, OverlayMessage.Fetch fetch) {
    senders.remove(peer.node());
    if (!fetch.held().isEmpty() && makeRoomFor(peer)) {
      SnapshotSender sender = snapshot(fetch.exchange(), peer);
      sender.fetched(now, peer, fetch.held());
      senders.put(peer.node(), sender);
    }
  }

  public void handleInspect(Now now, SyncPeer peer, OverlayMessage.Inspect inspect) {
    SnapshotSender sender = senders.get(peer.node());
    if (sender != null && sender.exchange == inspect.exchange()) {
      sender.inspected(now, inspect);
    }
  }

  private SnapshotSender snapshot(long exchange, SyncPeer peer) {
    return new SnapshotSender(exchange, replica.store(), peer.theirVector());
  }

  /**
   * Returns whether there is room for a snapshot, after dropping one whose receiver is disconnected
   * if necessary. Otherwise the member will time out and ask again, or ask another one.
   */
  private boolean makeRoomFor(SyncPeer peer) {
    if (senders.size() < MAX_SENDERS || senders.containsKey(peer.node())) {
      return true;
    }
    for (Map.Entry<String, SnapshotSender> sender : senders.entrySet()) {
      if (sender.getValue().isIdle()) {
        senders.remove(sender.getKey());
        return true;
      }
    }
    return false;
  }

  /** Drops the snapshot for a member that has pulled all of it. */
  public void handleState(SyncPeer peer) {
    SnapshotSender sender = senders.get(peer.node());
    if (sender != null && sender.isObsolete(peer.theirVector())) {
      senders.remove(peer.node());
    }
  }

  /** Only a member that pulls needs the same snapshot to resume. */
  public void handleDisconnected(String node) {
    SnapshotSender sender = senders.get(node);
    if (sender != null && sender.isFetched()) {
      senders.remove(node);
    } else if (sender != null) {
      sender.handleDisconnected();
    }
  }

  public void advance(Now now) {
    senders.values().removeIf(sender -> sender.idleNanos(now) > MAX_IDLE_NANOS);
  }
}
