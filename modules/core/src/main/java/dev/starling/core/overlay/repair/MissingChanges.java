package dev.starling.core.overlay.repair;

import dev.starling.core.overlay.catchup.SnapshotTransfer;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.overlay.sending.Fanout;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.core.port.Now;
import dev.starling.crdt.Replica;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Asks members for the changes that they have and this node lacks, until they have arrived. */
public final class MissingChanges {
  /** Time before this node asks for changes that it lacks. Usually they arrive earlier. */
  private static final long ASK_AFTER_NANOS = 50_000_000;

  /** Minimum time between two pulls of a store because of undecodable messages. */
  private static final long PULL_AGAIN_NANOS = 10_000_000_000L;

  private enum Need {
    /** What the vector of the member has beyond that of this node. */
    CHANGES,
    /** Its whole store, even if its vector shows nothing new, because a message was lost here. */
    STORE
  }

  /** What to ask a member for, and when. */
  private record Request(Need need, long dueNanos) {}

  private final OverlayReplica replica;
  private final Fanout fanout;
  private final VectorSender vectors;
  private final FollowedWriters followed;
  private final SnapshotTransfer transfer;
  private final Map<SyncPeer, Request> requests = new LinkedHashMap<>();

  /** When each store may be pulled again. It may contain the same undecodable data. */
  private final Map<SyncPeer, Long> pullAgainNanos = new HashMap<>();

  public MissingChanges(
      OverlayReplica replica,
      Fanout fanout,
      VectorSender vectors,
      FollowedWriters followed,
      SnapshotTransfer transfer) {
    this.replica = replica;
    this.fanout = fanout;
    this.vectors = vectors;
    this.followed = followed;
    this.transfer = transfer;
  }

  public boolean isAsking(SyncPeer peer) {
    return requests.containsKey(peer);
  }

  /** A member that may write has sent its state. */
  public void handleState(Now now, SyncPeer peer) {
    if (lacksChangesOf(peer)) {
      requests.putIfAbsent(peer, new Request(Need.CHANGES, now.nanos() + ASK_AFTER_NANOS));
    }
  }

  /** Between a leaf and a base, {@link OverdueChanges} asks for all that deltas can bring. */
  private boolean lacksChangesOf(SyncPeer peer) {
    return peer.isLeafLink()
        ? !replica.vector().coversRetired(peer.theirVector())
        : !replica.vector().covers(peer.theirVector());
  }

  /** Pulls the store of a member soon, or later if that was done recently. */
  public void pullFrom(Now now, SyncPeer peer) {
    Request open = requests.get(peer);
    if (open == null || open.need() != Need.STORE) {
      long soonNanos = now.nanos() + ASK_AFTER_NANOS;
      long againNanos = pullAgainNanos.getOrDefault(peer, soonNanos);
      requests.put(
          peer, new Request(Need.STORE, againNanos - soonNanos > 0 ? againNanos : soonNanos));
    }
  }

  /** The store of a member was merged. It may have announced more than that snapshot had. */
  public void handleMerged(Now now, SyncPeer peer) {
    requests.replace(peer, new Request(Need.CHANGES, now.nanos() + ASK_AFTER_NANOS));
  }

  public void handleDisconnected(SyncPeer peer) {
    requests.remove(peer);
    pullAgainNanos.remove(peer);
  }

  public void advance(Now now) {
    for (SyncPeer peer : List.copyOf(requests.keySet())) {
      Request request = requests.get(peer);
      if (request == null || (request.need() == Need.CHANGES && !lacksChangesOf(peer))) {
        requests.remove(peer);
      } else if (now.nanos() - request.dueNanos() >= 0) {
        ask(now, peer, request.need());
      }
    }
    if (requests.isEmpty()) {
      followed.handleCaughtUp();
    }
  }

  public long untilNextNanos(Now now) {
    if (requests.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long until = Long.MAX_VALUE;
    for (Request request : requests.values()) {
      until = Math.min(until, request.dueNanos() - now.nanos());
    }
    return until;
  }

  private void ask(Now now, SyncPeer peer, Need need) {
    long againNanos = now.nanos() + (need == Need.STORE ? PULL_AGAIN_NANOS : peer.syncNanos());
    requests.put(peer, new Request(need, againNanos));
    if (need == Need.STORE) {
      pullAgainNanos.put(peer, againNanos);
      transfer.handleOffer(now, peer.node());
    } else if (replica.vector().coversRetired(peer.theirVector())) {
      askForChanges(now, peer);
    } else if (!transfer.isBusy()) {
      transfer.handleOffer(now, peer.node());
    }
  }

  private void askForChanges(Now now, SyncPeer peer) {
    List<Replica> overdue = followed.overdue(now, peer);
    if (!overdue.isEmpty()) {
      vectors.send(now, peer.node(), false);
      followed.follow(now, peer, overdue);
    } else if (!transfer.isBusy() && !fanout.isChoosy()) {
      vectors.send(now, peer.node(), false);
    }
  }
}
