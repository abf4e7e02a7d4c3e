package dev.starling.core.overlay;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.port.Now;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Gets deltas and ranges onto links. In a node, the scheduler of each link takes them. An overlay
 * that runs alone knows nothing of its links, and sends as fast as each member answers.
 */
final class Outlet {
  /** With so many unanswered messages, only one more is sent in each sync interval. */
  static final int MAX_UNANSWERED = 8;

  private final TacticalOverlay.Effects effects;
  private final long syncNanos;
  private final BiFunction<Now, SyncPeer, @Nullable OverlayMessage> source;
  private final ToLongFunction<SyncPeer> unanswered;

  /** Members for which there may be messages, and no scheduler. */
  private final Set<SyncPeer> awake = new LinkedHashSet<>();

  private boolean sending;

  Outlet(
      TacticalOverlay.Effects effects,
      long syncNanos,
      BiFunction<Now, SyncPeer, @Nullable OverlayMessage> source,
      ToLongFunction<SyncPeer> unanswered) {
    this.effects = effects;
    this.syncNanos = syncNanos;
    this.source = source;
    this.unanswered = unanswered;
  }

  /** There is something to send to a member. */
  void wake(Now now, SyncPeer peer, boolean bulk) {
    if (!effects.wake(peer.node, bulk)) {
      awake.add(peer);
      send(now, peer);
    }
  }

  /** Sends what a member has room for, unless a scheduler does that. */
  void send(Now now, SyncPeer peer) {
    if (sending || !awake.contains(peer)) {
      return;
    }
    sending = true;
    try {
      while (untilRoomNanos(now, peer) <= 0) {
        OverlayMessage message = source.apply(now, peer);
        if (message == null) {
          awake.remove(peer);
          return;
        }
        peer.pushedNanos = now.nanos();
        effects.send(peer.node, message);
      }
    } finally {
      sending = false;
    }
  }

  private long untilRoomNanos(Now now, SyncPeer peer) {
    return peer.next != null || unanswered.applyAsLong(peer) < MAX_UNANSWERED
        ? 0
        : syncNanos - (now.nanos() - peer.pushedNanos);
  }

  void handleDisconnected(SyncPeer peer) {
    awake.remove(peer);
  }

  void advance(Now now) {
    List.copyOf(awake).forEach(peer -> send(now, peer));
  }

  long untilNextNanos(Now now) {
    long until = Long.MAX_VALUE;
    for (SyncPeer peer : awake) {
      until = Math.min(until, untilRoomNanos(now, peer));
    }
    return until;
  }
}
