package dev.starling.core.overlay.repair;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.port.Now;
import dev.starling.crdt.VersionVector;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Matches the digest in a received summary against recent local version vectors. While a change
 * spreads, the sender is usually only a few changes ahead or behind. This node requests the full
 * vector only if no digest matches.
 */
public final class ReceivedSummaries {
  /** How long a summary waits for the changes that are on their way to this node. */
  static final long WAIT_NANOS = 50_000_000;

  private static final int MAX_RECENT = 16;

  /** A summary that matched no vector when it arrived. */
  public record Waiting(SyncPeer peer, OverlayMessage.Summary summary, long dueNanos) {}

  /** The latest vectors of this node, newest first. */
  private final Deque<VersionVector> recent = new ArrayDeque<>();

  /** Oldest first. */
  private final Map<SyncPeer, Waiting> waiting = new LinkedHashMap<>();

  public void ownVectorChanged(VersionVector vector) {
    recent.addFirst(vector);
    if (recent.size() > MAX_RECENT) {
      recent.removeLast();
    }
  }

  /**
   * Returns the complete form of a summary; null if neither the current vector nor a recent one
   * matches.
   */
  public OverlayMessage.@Nullable State expand(
      OverlayMessage.Summary summary, VersionVector current) {
    if (current.digest() == summary.vectorDigest()) {
      return state(summary, current);
    }
    for (VersionVector vector : recent) {
      if (vector.digest() == summary.vectorDigest()) {
        return state(summary, vector);
      }
    }
    return null;
  }

  private static OverlayMessage.State state(OverlayMessage.Summary summary, VersionVector vector) {
    return new OverlayMessage.State(true, vector, summary.digest(), summary.clockMillis());
  }

  /** Postpones a summary. It replaces an earlier one from that member and keeps its deadline. */
  public void postpone(Now now, SyncPeer peer, OverlayMessage.Summary summary) {
    Waiting earlier = waiting.get(peer);
    long dueNanos = earlier == null ? now.nanos() + WAIT_NANOS : earlier.dueNanos();
    waiting.put(peer, new Waiting(peer, summary, dueNanos));
  }

  /** The member has sent a later vector, or is disconnected. */
  public void discard(SyncPeer peer) {
    waiting.remove(peer);
  }

  /** Removes and returns the oldest summary whose delay has expired; null if there is none. */
  public @Nullable Waiting pollDue(Now now) {
    return untilNextNanos(now) > 0 ? null : waiting.remove(oldest().peer());
  }

  public long untilNextNanos(Now now) {
    return waiting.isEmpty() ? Long.MAX_VALUE : oldest().dueNanos() - now.nanos();
  }

  private Waiting oldest() {
    return waiting.values().iterator().next();
  }
}
