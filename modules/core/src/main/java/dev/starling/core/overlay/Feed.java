package dev.starling.core.overlay;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.port.Now;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides what a member gets when its link has room: a delta, or a part of a snapshot. */
final class Feed {
  /** Maximum number of messages with remaining changes for each member when this node leaves. */
  private static final int MAX_LAST_BATCHES = 1_024;

  /** Sizes are estimated generously, so smaller messages would consist mostly of their header. */
  private static final int MIN_BATCH_BYTES = 1_024;

  private final Expiry expiry;
  private final DeltaSender deltas;
  private final SnapshotSenders snapshots;
  private final TacticalOverlay.Effects effects;

  Feed(
      Expiry expiry,
      DeltaSender deltas,
      SnapshotSenders snapshots,
      TacticalOverlay.Effects effects) {
    this.expiry = expiry;
    this.deltas = deltas;
    this.snapshots = snapshots;
    this.effects = effects;
  }

  /** See {@link TacticalOverlay#poll}. */
  @Nullable OverlayMessage poll(Now now, SyncPeer peer, int maxBytes) {
    OverlayMessage message = peer.next;
    peer.next = null;
    if (message != null) {
      return message;
    }
    int bytes = Math.min(Math.max(maxBytes, MIN_BATCH_BYTES), DeltaSender.MAX_BATCH_BYTES);
    message = nextFor(now, peer, bytes);
    if (message == null) {
      return null;
    }
    if (peer.isCatchingUp() || snapshots.isRunning(peer)) {
      // The rank holds for this message, too, if it travels in pieces.
      effects.wake(peer.node, !peer.overtook && !peer.hasPressing());
    }
    List<OverlayMessage.RemainingLife> lives = expiry.lives(now, message);
    if (lives.isEmpty()) {
      return message;
    }
    peer.next = message;
    return new OverlayMessage.RemainingLives(lives);
  }

  /** What may overtake takes turns with the rest, so that both make progress. */
  private @Nullable OverlayMessage nextFor(Now now, SyncPeer peer, int maxBytes) {
    OverlayMessage pressing = peer.overtook ? null : deltas.pollPressing(now, peer);
    OverlayMessage other = pressing == null ? snapshots.poll(now, peer, maxBytes) : null;
    if (pressing == null && other == null) {
      other = deltas.poll(now, peer, maxBytes);
      pressing = other == null ? deltas.pollPressing(now, peer) : null;
    }
    peer.overtook = pressing != null;
    return pressing == null ? other : pressing;
  }

  /** Sends a member the remaining changes without waiting for room, since this node leaves. */
  void handleLeave(Now now, SyncPeer peer) {
    deltas.handleLeave(peer);
    for (int i = 0; i < MAX_LAST_BATCHES && !peer.waits; i++) {
      OverlayMessage message = poll(now, peer, DeltaSender.MAX_BATCH_BYTES);
      if (message == null) {
        return;
      }
      effects.send(peer.node, message);
    }
  }
}
