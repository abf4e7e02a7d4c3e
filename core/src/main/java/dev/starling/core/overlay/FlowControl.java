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
   * The long gap is suspended after this many deltas in a row with only one change. The writer
   * probably waits for a reaction to each change, so there is nothing to merge.
   */
  private static final int FAILED_MERGES = 2;

  /** The long gap is tried again after this many such deltas. */
  private static final int RETRY_MERGING = 256;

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
    if (peer.number - peer.acknowledged >= window(now, peer) || (peer.slow && !peer.hasMore)) {
      return syncNanos - sinceNanos;
    }
    if (peer.hasMore || peer.unsentChanges >= MANY_CHANGES) {
      return 0;
    }
    boolean merges = isBusy(now) && peer.singleChanges < FAILED_MERGES;
    return (merges ? BUSY_GAP_NANOS : MIN_GAP_NANOS) - sinceNanos;
  }

  /** A delta with that many new changes was sent to the member. */
  void sent(Now now, SyncPeer peer, int changes) {
    peer.sentNanos = now.nanos();
    peer.singleChanges = changes == 1 && isBusy(now) ? (peer.singleChanges + 1) % RETRY_MERGING : 0;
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
