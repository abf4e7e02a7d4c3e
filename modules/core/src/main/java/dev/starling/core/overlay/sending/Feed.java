package dev.starling.core.overlay.sending;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.catchup.SnapshotSenders;
import dev.starling.core.overlay.peer.OverlayOutput;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.overlay.peer.SyncPeers;
import dev.starling.core.overlay.store.DeltaLog;
import dev.starling.core.overlay.store.Expiry;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.core.port.Now;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides what a member gets when its link has room: a delta, or a part of a snapshot. */
public final class Feed {
  /** Maximum number of messages with remaining changes for each member when this node leaves. */
  private static final int MAX_LAST_BATCHES = 1_024;

  /** Sizes are estimated generously, so smaller messages would consist mostly of their header. */
  private static final int MIN_BATCH_BYTES = 1_024;

  /** Which message for one member comes next. */
  static final class Turn {
    /** Whether the last message has overtaken others, whose turn it is now. */
    private boolean overtook;

    /** A message that follows the lives of its entries, which were sent last. */
    private @Nullable OverlayMessage next;
  }

  private final Expiry expiry;
  private final SnapshotSenders snapshots;
  private final OverlayOutput output;
  private final DeltaSender deltas;

  public Feed(
      OverlayReplica replica,
      SyncPeers peers,
      Fanout fanout,
      SnapshotSenders snapshots,
      OverlayOutput output) {
    this.expiry = replica.expiry();
    this.snapshots = snapshots;
    this.output = output;
    this.deltas = new DeltaSender(replica, peers, fanout, output);
  }

  /** Returns the source of its deltas. */
  public DeltaSender deltas() {
    return deltas;
  }

  public void handleConnected(SyncPeer peer) {
    deltas.handleConnected(peer);
  }

  public void handleDisconnected(SyncPeer peer) {
    deltas.handleDisconnected(deltas.recipient(peer));
  }

  /** A member has asked for a part of a snapshot. If it gets one, its deltas wait. */
  public void sendSnapshot(SyncPeer peer) {
    if (snapshots.isRunning(peer)) {
      Recipient to = deltas.recipient(peer);
      to.takeSnapshot();
      output.wake(peer.node(), !to.hasPressing());
    }
  }

  /** A transfer may have ended. Gives its place to a member that waits. */
  public void sendWaitingSnapshots(Now now) {
    for (var next = snapshots.startWaiting(now); next != null; next = snapshots.startWaiting(now)) {
      sendSnapshot(next);
    }
  }

  /** Returns the next message for a member; null if there is none, or no such member. */
  public @Nullable OverlayMessage poll(Now now, @Nullable SyncPeer peer, int maxBytes) {
    return peer == null ? null : take(now, deltas.recipient(peer), maxBytes);
  }

  private @Nullable OverlayMessage take(Now now, Recipient to, int maxBytes) {
    OverlayMessage message = to.turn.next;
    to.turn.next = null;
    if (message != null) {
      return message;
    }
    int bytes = Math.min(Math.max(maxBytes, MIN_BATCH_BYTES), DeltaLog.MAX_BATCH_BYTES);
    message = nextFor(now, to, bytes);
    if (message == null) {
      return null;
    }
    if (to.isCatchingUp() || snapshots.isRunning(to.peer)) {
      // The rank holds for this message, too, if it travels in pieces.
      output.wake(to.peer.node(), !to.turn.overtook && !to.hasPressing());
    }
    List<OverlayMessage.RemainingLife> lives = expiry.lives(now, message);
    if (lives.isEmpty()) {
      return message;
    }
    to.turn.next = message;
    return new OverlayMessage.RemainingLives(lives);
  }

  /** What may overtake takes turns with the rest, so that both make progress. */
  private @Nullable OverlayMessage nextFor(Now now, Recipient to, int maxBytes) {
    OverlayMessage pressing = to.turn.overtook ? null : deltas.pollPressing(now, to);
    OverlayMessage other = pressing == null ? snapshots.poll(now, to.peer, maxBytes) : null;
    if (pressing == null && other == null) {
      other = deltas.poll(now, to, maxBytes);
      pressing = other == null ? deltas.pollPressing(now, to) : null;
    }
    to.turn.overtook = pressing != null;
    return pressing == null ? other : pressing;
  }

  /** Sends a member the remaining changes without waiting for room, since this node leaves. */
  public void handleLeave(Now now, SyncPeer peer) {
    Recipient to = deltas.recipient(peer);
    deltas.handleLeave(to);
    for (int i = 0; i < MAX_LAST_BATCHES && !to.waits(); i++) {
      OverlayMessage message = take(now, to, DeltaLog.MAX_BATCH_BYTES);
      if (message == null) {
        return;
      }
      output.send(to.peer.node(), message);
    }
  }

  public void advance(Now now) {
    deltas.advance(now);
  }

  public long untilNextNanos(Now now) {
    return deltas.untilNextNanos(now);
  }
}
