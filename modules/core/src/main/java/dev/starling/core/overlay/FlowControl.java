package dev.starling.core.overlay;

import dev.starling.core.port.Now;

/** Decides when the next message with changes may be sent to a member. */
final class FlowControl {
  /**
   * Minimum time between two messages with changes to one member. Changes in between are merged.
   */
  private static final long MIN_GAP_NANOS = 10_000_000;

  /** The same while there are more than {@link #BUSY} changes per {@link #BUSY_WINDOW_NANOS}. */
  private static final long BUSY_GAP_NANOS = 60_000_000;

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

  /**
   * The send window of a member that catches up is the number of its acknowledgements in this
   * period. By Little's law, the queueing delay is then about one period.
   */
  static final long QUEUE_NANOS = 50_000_000;

  /** Lower and upper limit of the send window, in messages. */
  private static final int MIN_WINDOW = 4;

  static final int MAX_WINDOW = 32;

  private final RecentCount rate = new RecentCount(BUSY_WINDOW_NANOS);
  private final long syncNanos;

  FlowControl(long syncNanos) {
    this.syncNanos = syncNanos;
  }

  /** The store has changed. */
  void countChange(Now now) {
    rate.count(now);
  }

  /** Returns the nanoseconds until changes may be sent to the member; 0 or less if at once. */
  long untilSendNanos(Now now, SyncPeer peer) {
    if (peer.number == 0) {
      return 0;
    }
    long sinceNanos = now.nanos() - peer.sentNanos;
    if (peer.number - peer.acknowledged >= window(now, peer)
        || (peer.slow && !peer.hasMore && !peer.urgent)) {
      return syncNanos - sinceNanos;
    }
    if (peer.hasMore || peer.urgent || peer.unsentChanges >= MANY_CHANGES) {
      return 0;
    }
    boolean merges = isBusy(now) && peer.singleChanges < MAX_FAILED_MERGES;
    return (merges ? BUSY_GAP_NANOS : MIN_GAP_NANOS) - sinceNanos;
  }

  /** Records that this node has sent the member a delta with {@code changes} new changes. */
  void sent(Now now, SyncPeer peer, int changes) {
    peer.sentNanos = now.nanos();
    peer.singleChanges =
        changes == 1 && isBusy(now) ? (peer.singleChanges + 1) % DELTAS_UNTIL_RETRY : 0;
  }

  private boolean isBusy(Now now) {
    return rate.last(now) > BUSY;
  }

  /** Returns how many messages to the member may be unacknowledged. */
  private static long window(Now now, SyncPeer peer) {
    return peer.hasMore && !peer.slow
        ? Math.min(Math.max(peer.recentAcks.last(now), MIN_WINDOW), MAX_WINDOW)
        : 1;
  }
}
