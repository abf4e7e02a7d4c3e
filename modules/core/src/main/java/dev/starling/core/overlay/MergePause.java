package dev.starling.core.overlay;

import dev.starling.core.port.Now;
import java.util.Set;

/** Decides how long changes wait for others with which they can share a delta. */
final class MergePause {
  /**
   * Minimum time between two messages with changes to one member. Changes in between are merged.
   */
  private static final long MIN_GAP_NANOS = 10_000_000;

  /** The same while there are more than {@link #BUSY} changes per {@link #BUSY_WINDOW_NANOS}. */
  private static final long BUSY_GAP_NANOS = 60_000_000;

  /** The longest that awaited changes wait for the acknowledgement of the ones before. */
  private static final long URGENT_GAP_NANOS = 2_000_000;

  private static final int BUSY = 20;
  private static final long BUSY_WINDOW_NANOS = 500_000_000;

  /**
   * After this many consecutive deltas with one change, {@link #MIN_GAP_NANOS} applies even if
   * changes are frequent. The writer probably waits for a response to each change, so batching only
   * adds latency.
   */
  private static final int MAX_FAILED_MERGES = 2;

  /** After this many such deltas, the sender tries {@link #BUSY_GAP_NANOS} again. */
  private static final int DELTAS_UNTIL_RETRY = 256;

  /** This many changes are sent without a gap, since waiting for more would save little. */
  private static final int MANY_CHANGES = 128;

  private final RecentCount rate = new RecentCount(BUSY_WINDOW_NANOS);
  private final TacticalOverlay.Effects effects;
  private final Set<String> members;
  private final long syncNanos;

  MergePause(TacticalOverlay.Effects effects, Set<String> members, long syncNanos) {
    this.members = members;
    this.effects = effects;
    this.syncNanos = syncNanos;
  }

  /** The store has changed. */
  void countChange(Now now) {
    rate.count(now);
  }

  /** Returns the nanoseconds until changes may be sent to the member; 0 or less if at once. */
  long untilSendNanos(Now now, SyncPeer peer) {
    if (peer.number == 0 || peer.hasMore() || peer.unsentChanges >= MANY_CHANGES) {
      return 0;
    }
    if (peer.urgent) {
      boolean answered = peer.acknowledged >= peer.awaited;
      return answered ? 0 : URGENT_GAP_NANOS - (now.nanos() - peer.sentNanos);
    }
    boolean merges = isBusy(now) && peer.singleChanges < MAX_FAILED_MERGES;
    // A part of a long round trip adds little to the age of a value. The more members share the
    // link of this node, the more packets it saves.
    long partNanos = effects.roundTripNanos(peer.node) / 8 * Math.min(members.size(), 4);
    long farNanos = Math.min(partNanos, syncNanos / 2);
    long gapNanos = Math.max(merges ? BUSY_GAP_NANOS : MIN_GAP_NANOS, farNanos);
    return gapNanos - (now.nanos() - peer.sentNanos);
  }

  /** Records that this node has sent the member a delta with its unsent changes. */
  void sent(Now now, SyncPeer peer) {
    peer.sentNanos = now.nanos();
    peer.singleChanges =
        peer.unsentChanges == 1 && isBusy(now) ? (peer.singleChanges + 1) % DELTAS_UNTIL_RETRY : 0;
    peer.unsentChanges = 0;
  }

  private boolean isBusy(Now now) {
    return rate.last(now) > BUSY;
  }
}
