package dev.starling.core.overlay;

import dev.starling.core.message.OverlayMessage;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The state of synchronization with one connected member. */
final class SyncPeer {
  /** Minimum time between two pulls of a store because of undecodable messages. */
  private static final long PULL_AGAIN_NANOS = 10_000_000_000L;

  /** Older deltas are confirmed by a later one, or by the next version vector of the member. */
  private static final int MAX_UNACKNOWLEDGED = 2_048;

  private record Sent(long number, List<Delta.Span> spans) {}

  final String node;

  /** Whether it has the feature {@code CHECKSUMS}. */
  final boolean fetches;

  /** Whether it has the feature {@code FOLLOWS}. */
  final boolean follows;

  /** The replicas whose changes it has asked this node to forward. */
  final Set<Replica> followed = new HashSet<>(0);

  /** The version vector that it sent. */
  VersionVector theirVector = VersionVector.EMPTY;

  /** What it will have seen once all sent messages have arrived. */
  VersionVector expectedVector = VersionVector.EMPTY;

  /** What it has for certain: its states, its deltas, and the deltas that it has acknowledged. */
  VersionVector confirmedVector = VersionVector.EMPTY;

  /** What it was asked to acknowledge at once. */
  VersionVector promptedVector = VersionVector.EMPTY;

  /** Whether somebody waits for the acknowledgement of changes that were sent as casual ones. */
  boolean promptDue;

  /** Its first version vector on this connection; null before it, and once this node covers it. */
  @Nullable VersionVector firstVector;

  /** Whether somebody waits until it has the changes, so that they are sent without a pause. */
  boolean urgent;

  private final Queue<Sent> unacknowledged = new ArrayDeque<>(2);

  /** The version vector of this node that was last sent to it. */
  VersionVector sentVector = VersionVector.EMPTY;

  /** The same as {@link #sentVector}, or a later one of which only a summary was sent. */
  VersionVector announcedVector = VersionVector.EMPTY;

  /** Replicas whose changes were announced to it lately. It asks for them if it needs them. */
  final Set<Replica> announcedWriters = new HashSet<>(0);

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
   * Whether it receives state from another member, or was asked to pull a snapshot. Only its {@link
   * #news} are sent to it until it sends its version vector.
   */
  boolean waits;

  /** Whether it was offered a snapshot in place of a long history, and has not asked for it yet. */
  boolean offered;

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

  /** Number of the last message that it is to acknowledge at once. */
  long awaited;

  /** Number of the last message that it has acknowledged or rejected. */
  long acknowledged;

  /**
   * Whether other members may be sending it the same. If many changes follow, the first delta is
   * then a probe, whose acknowledgement says whether to go on.
   */
  boolean probesFirst;

  /** Number of the last message if that was a probe; otherwise 0. */
  long probe;

  /**
   * Number of the last message before all missing changes were sent again. Rejections up to this
   * number are outdated.
   */
  long restarted;

  /** Whether changes leave for it as soon as its link has room. */
  boolean due;

  /** Size of the deltas that were sent to it since one had all that it lacked. */
  long backlogBytes;

  /** Replicas that have changed while it waits or catches up. Their changes may overtake. */
  final Set<Replica> news = new LinkedHashSet<>(0);

  /** Replicas whose changes cannot overtake, because they are many or depend on the backlog. */
  final Set<Replica> lagging = new HashSet<>(0);

  /** Whether the last message has overtaken others, whose turn it is now. */
  boolean overtook;

  /** A message that follows the lives of its entries, which were sent last. */
  @Nullable OverlayMessage next;

  /** Number of changes since the last delta that was sent to this member. */
  int unsentChanges;

  /** Number of consecutive deltas that had only one change, although changes were frequent. */
  int singleChanges;

  long sentNanos;

  /** When {@link Outlet} last sent it a message without a scheduler. */
  long pushedNanos;

  SyncPeer(String node, boolean fetches, boolean follows) {
    this.node = node;
    this.fetches = fetches;
    this.follows = follows;
  }

  /** Returns whether it lacks more changes than fit into the last message. */
  boolean hasMore() {
    return backlogBytes > 0;
  }

  /** Returns whether it lacks so much that its deltas yield to all other traffic. */
  boolean isCatchingUp() {
    return backlogBytes > DeltaSender.FRESH_BYTES;
  }

  /** Returns whether there is something for it that must not rank as low as a backlog. */
  boolean hasPressing() {
    return urgent || promptDue || !news.isEmpty();
  }

  boolean isProbing() {
    return acknowledged < probe;
  }

  /** It gets all changes that it lacks, of any writer. */
  void repair() {
    wantsAll = true;
    probesFirst = true;
  }

  /** It takes a snapshot, or many changes from another member. */
  void holdBack() {
    waits = true;
    wantsAll = false;
    due = false;
    backlogBytes = 0;
    probe = 0;
  }

  /** All changes that are meant for it were sent. */
  void caughtUp() {
    wantsAll = false;
    urgent = false;
    due = false;
    backlogBytes = 0;
    news.clear();
    lagging.clear();
  }

  /** Returns whether it has confirmed a change, or was asked to do that at once. */
  boolean willConfirm(Dot change) {
    return promptedVector.contains(change) || confirmedVector.contains(change);
  }

  /** Returns whether it will have all that a delta depends on. */
  boolean canApply(Delta<?, ?> delta) {
    VersionVector after = delta.vectorAfter(expectedVector);
    return after != null
        && delta.entries().stream()
            .allMatch(entry -> Synchronizer.containsAll(after, entry.replaced()));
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
  long numberFor(Delta<?, ?> delta, boolean atOnce) {
    if (atOnce) {
      awaited = number + 1;
      for (Delta.Span span : delta.spans()) {
        promptedVector = promptedVector.with(span.replica(), span.upTo());
      }
    }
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
