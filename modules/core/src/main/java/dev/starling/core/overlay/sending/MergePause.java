package dev.starling.core.overlay.sending;

import dev.starling.core.overlay.peer.OverlayOutput;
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

  /** What the pause for one member depends on. */
  static final class History {
    /** Number of changes since the last delta that was sent to it. */
    private int unsentChanges;

    /** Number of consecutive deltas that had only one change, although changes were frequent. */
    private int singleChanges;

    /** Whether it has got a delta with changes. Only then is {@link #sentNanos} a time. */
    private boolean sent;

    private long sentNanos;

    /** For a leaf, its first turn since it has begun to lack changes. */
    private long turnNanos;

    void awaitTurn(long nanos) {
      turnNanos = nanos;
    }

    void addUnsent(int changes) {
      unsentChanges += changes;
    }

    void clearUnsent() {
      unsentChanges = 0;
    }
  }

  private final RecentCount rate = new RecentCount(BUSY_WINDOW_NANOS);
  private final OverlayOutput output;
  private final Set<String> members;

  MergePause(OverlayOutput output, Set<String> members) {
    this.members = members;
    this.output = output;
  }

  /** The store has changed. */
  void countChange(Now now) {
    rate.count(now);
  }

  /** Returns the nanoseconds until changes may be sent to the member; 0 or less if at once. */
  long untilSendNanos(Now now, Recipient to) {
    History history = to.history;
    if (to.keepsToTurns() && !to.hasMore()) {
      return history.turnNanos - now.nanos();
    }
    if (!history.sent || to.hasMore() || to.skipsPause() || history.unsentChanges >= MANY_CHANGES) {
      return 0;
    }
    if (to.isUrgent()) {
      boolean answered = to.sent.areAwaitedAnswered();
      return answered ? 0 : URGENT_GAP_NANOS - (now.nanos() - history.sentNanos);
    }
    boolean merges = isBusy(now) && history.singleChanges < MAX_FAILED_MERGES;
    // A part of a long round trip adds little to the age of a value. The more members share the
    // link of this node, the more packets it saves.
    long partNanos = output.roundTripNanos(to.peer.node()) / 8 * Math.min(members.size(), 4);
    long farNanos = Math.min(partNanos, to.peer.syncNanos() / 2);
    long gapNanos = Math.max(merges ? BUSY_GAP_NANOS : MIN_GAP_NANOS, farNanos);
    return gapNanos - (now.nanos() - history.sentNanos);
  }

  /** Records that this node has sent the member a delta with its unsent changes. */
  void sent(Now now, Recipient to) {
    History history = to.history;
    history.sent = true;
    history.sentNanos = now.nanos();
    history.singleChanges =
        history.unsentChanges == 1 && isBusy(now)
            ? (history.singleChanges + 1) % DELTAS_UNTIL_RETRY
            : 0;
    history.unsentChanges = 0;
  }

  private boolean isBusy(Now now) {
    return rate.last(now) > BUSY;
  }
}
