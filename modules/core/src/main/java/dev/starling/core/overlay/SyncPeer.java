package dev.starling.core.overlay;

import dev.starling.crdt.Delta;
import dev.starling.crdt.VersionVector;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The state of synchronization with one connected member. */
final class SyncPeer {
  /** Minimum time between two pulls of a store because of undecodable messages. */
  private static final long PULL_AGAIN_NANOS = 10_000_000_000L;

  /** Older deltas are confirmed by a later one, or by the next version vector of the member. */
  private static final int MAX_UNACKNOWLEDGED = 2_048;

  private record Sent(long number, List<Delta.Span> spans) {}

  final String node;

  /** The version vector that it sent. */
  VersionVector theirVector = VersionVector.EMPTY;

  /** What it will have seen once all sent messages have arrived. */
  VersionVector expectedVector = VersionVector.EMPTY;

  /** What it has for certain: its states, its deltas, and the deltas that it has acknowledged. */
  VersionVector confirmedVector = VersionVector.EMPTY;

  /** Its first version vector on this connection; null before it, and once this node covers it. */
  @Nullable VersionVector firstVector;

  /** Whether somebody waits until it has the changes, so that they are sent without a pause. */
  boolean urgent;

  private final Queue<Sent> unacknowledged = new ArrayDeque<>(2);

  /** The version vector of this node that was last sent to it. */
  VersionVector sentVector = VersionVector.EMPTY;

  /** The same as {@link #sentVector}, or a later one of which only a summary was sent. */
  VersionVector announcedVector = VersionVector.EMPTY;

  /** When it last sent its version vector. */
  long theirVectorNanos;

  /** Whether it has sent its version vector. No changes are sent to it before. */
  boolean known;

  /**
   * Whether this node sends it all changes that it lacks, instead of only those that {@link Fanout}
   * assigns to this node.
   */
  boolean wantsAll;

  /**
   * Whether it receives state from another member, or was asked to pull a snapshot. No changes are
   * sent to it until it sends its version vector.
   */
  boolean waits;

  /** Whether the complete version vector is due to be sent to it, even if nothing has changed. */
  boolean stateDue;

  /** Whether it has to be informed about incarnations that were retired here. */
  boolean newsDue;

  /** When to ask it for changes that this node lacks. */
  long askNanos;

  /**
   * Whether a message from it could not be decoded. Its store has to be pulled even if its version
   * vector shows nothing new.
   */
  boolean pullDue;

  /** Whether {@link #pullAgainNanos} is set. */
  private boolean pulled;

  /** Earliest time at which its store is pulled for that reason again. */
  private long pullAgainNanos;

  /** Number of the last message with changes that was sent to it. */
  long number;

  /** Number of the last message that it has acknowledged or rejected. */
  long acknowledged;

  /** Counts its recent acknowledgements, which determine the send window. */
  final RecentCount recentAcks = new RecentCount(FlowControl.QUEUE_NANOS);

  /**
   * Number of the last message before all missing changes were sent again. Rejections up to this
   * number are outdated.
   */
  long restarted;

  /** Whether it lacks more changes than fit into the last message. */
  boolean hasMore;

  /** Number of changes since the last delta that was sent to this member. */
  int unsentChanges;

  /** Number of consecutive deltas that had only one change, although changes were frequent. */
  int singleChanges;

  long sentNanos;

  /** Whether its link is slow. It gets only one message with changes per sync interval. */
  boolean slow;

  SyncPeer(String node) {
    this.node = node;
  }

  /** Requests to pull its store at that time, or later if that was done recently. */
  void requestPull(long atNanos) {
    if (!pullDue) {
      pullDue = true;
      askNanos = pulled && pullAgainNanos - atNanos > 0 ? pullAgainNanos : atNanos;
    }
  }

  /** Delays the next attempt, because the store may contain the same undecodable data. */
  void pullStarted(long nowNanos) {
    pulled = true;
    pullAgainNanos = nowNanos + PULL_AGAIN_NANOS;
    askNanos = pullAgainNanos;
  }

  /** The member has these changes, or is about to receive them. */
  void expect(Delta<?, ?> delta, VersionVector ours) {
    for (Delta.Span span : delta.spans()) {
      expectedVector = expectedVector.with(span.replica(), span.upTo());
    }
    // Comparing a vector with itself takes no time, however long it is.
    if (expectedVector.equals(ours)) {
      expectedVector = ours;
    }
  }

  /** Returns the number of the next message with changes, and remembers what it contains. */
  long numberFor(Delta<?, ?> delta) {
    if (unacknowledged.size() == MAX_UNACKNOWLEDGED) {
      unacknowledged.remove();
    }
    unacknowledged.add(new Sent(++number, delta.spans()));
    return number;
  }

  /** The member has answered the message with that number. Earlier ones may have been refused. */
  void answered(long answer, boolean applied) {
    while (!unacknowledged.isEmpty() && unacknowledged.element().number() <= answer) {
      Sent sent = unacknowledged.remove();
      if (applied && sent.number() == answer) {
        confirm(sent.spans());
      }
    }
  }

  /** The member has these changes, and so all earlier ones of their replicas. */
  void confirm(List<Delta.Span> spans) {
    for (Delta.Span span : spans) {
      confirmedVector = confirmedVector.with(span.replica(), span.upTo());
    }
  }
}
