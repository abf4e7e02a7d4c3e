package dev.starling.core.overlay.sending;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A member as the receiver of this node's changes: which ones it gets, and how soon. */
final class Recipient {
  /** Up to this size, what a member lacks counts as fresh. Beyond it, the member catches up. */
  static final int FRESH_BYTES = 32_768;

  private static final int MAX_REJECTIONS = 3;

  private enum Phase {
    /** It gets deltas, once its vector is known. */
    STREAMING,
    /**
     * It takes a snapshot, or many changes from another member. Only news are sent to it until its
     * next state.
     */
    WAITING,
    /**
     * It waits, and has not yet asked for the snapshot that was offered in place of a long history.
     * Each of its states may repeat the offer.
     */
    OFFERED
  }

  final SyncPeer peer;
  final SentDeltas sent;
  final MergePause.History history = new MergePause.History();
  final Feed.Turn turn = new Feed.Turn();

  /**
   * For a leaf, the changes that were sent to all leaves of its turn; null if it is out of step.
   */
  @Nullable VersionVector commonVector;

  /** The replicas whose changes it has asked this node to forward. */
  private final Set<Replica> followed = new HashSet<>(0);

  /** Replicas that have changed while it waits or catches up. Their changes may overtake. */
  private final Set<Replica> news = new LinkedHashSet<>(0);

  /** Replicas whose changes cannot overtake, because they are many or depend on the backlog. */
  private final Set<Replica> lagging = new HashSet<>(0);

  private Phase phase = Phase.STREAMING;

  /** Whether it gets all changes that it lacks, not only those that {@link Fanout} assigns. */
  private boolean wantsAll;

  /** Whether changes leave for it as soon as its link has room. */
  private boolean due;

  /** Whether somebody waits until it has the changes, so that they are sent without a pause. */
  private boolean urgent;

  /** Whether it gets the changes of this node without a pause, although nobody waits for that. */
  private boolean skipsPause;

  /** How many hurried deltas it has rejected since it last acknowledged one. */
  private int rejections;

  /** Whether somebody waits for the acknowledgement of changes that were sent as casual ones. */
  private boolean promptDue;

  /**
   * Whether other members may be sending it the same. If many changes follow, the first delta is
   * then a probe, whose acknowledgement says whether to go on.
   */
  private boolean probesFirst;

  /** Number of the last message if that was a probe; otherwise 0. */
  private long probe;

  /** Size of the deltas that were sent to it since one had all that it lacked. */
  private long backlogBytes;

  /** The last result of this node's atomic writes that a delta for it has taken into account. */
  private VersionVector result = VersionVector.EMPTY;

  Recipient(SyncPeer peer) {
    this.peer = peer;
    this.sent = new SentDeltas(peer);
  }

  boolean waits() {
    return phase != Phase.STREAMING;
  }

  boolean isStreaming() {
    return peer.isKnown() && phase == Phase.STREAMING;
  }

  boolean isOffered() {
    return phase == Phase.OFFERED;
  }

  boolean isDue() {
    return due;
  }

  boolean isUrgent() {
    return urgent;
  }

  /** Returns whether it is a leaf, and nothing is a reason to send to it before its turn. */
  boolean keepsToTurns() {
    return peer.isLeaf() && !urgent && !wantsAll;
  }

  boolean isProbing() {
    return !sent.isAnswered(probe);
  }

  boolean hasNews() {
    return !news.isEmpty();
  }

  /** Returns whether it lacks more changes than fit into the last message. */
  boolean hasMore() {
    return backlogBytes > 0;
  }

  /** Returns whether it lacks so much that its deltas yield to all other traffic. */
  boolean isCatchingUp() {
    return backlogBytes > FRESH_BYTES;
  }

  /** Returns whether there is something for it that must not rank as low as a backlog. */
  boolean hasPressing() {
    return urgent || promptDue || hasNews();
  }

  boolean follows(Replica writer) {
    return followed.contains(writer);
  }

  /** Returns whether it gets the changes of a writer, whatever {@link Fanout} says. */
  boolean wants(Replica writer) {
    return wantsAll || follows(writer);
  }

  /** Returns whether a result of this node's atomic writes should go with its next delta. */
  @SuppressWarnings("ReferenceEquality") // Each message asks, and mostly about the same result.
  boolean mayLack(VersionVector latest) {
    return latest != result && !peer.isLeafLink() && !peer.expectedVector().covers(latest);
  }

  void noteResult(VersionVector latest) {
    result = latest;
  }

  /** Returns whether it takes prompts, and is not known to lack changes of other nodes. */
  boolean keepsUp() {
    return isStreaming() && !wantsAll && !hasMore();
  }

  /** It has sent its state, which ends any wait but that for a snapshot of this node. */
  void resume(boolean isFirst, boolean takesSnapshot) {
    probesFirst |= isFirst || waits();
    phase = takesSnapshot ? Phase.WAITING : Phase.STREAMING;
    probe = 0;
    lagging.clear();
  }

  /** It needs no deltas of this node for now. An open offer stays open. */
  void holdBack() {
    stopIn(isOffered() ? Phase.OFFERED : Phase.WAITING);
  }

  /** It is offered a snapshot in place of a long history. */
  void offerSnapshot() {
    stopIn(Phase.OFFERED);
  }

  /** It has asked for a part of a snapshot. */
  void takeSnapshot() {
    sent.forgetUnansweredSyncs();
    stopIn(Phase.WAITING);
  }

  private void stopIn(Phase next) {
    phase = next;
    wantsAll = false;
    due = false;
    backlogBytes = 0;
    probe = 0;
  }

  /** It gets all changes that it lacks, of any writer. A repair that is running goes on. */
  void repair() {
    if (!wantsAll) {
      restartRepair();
    }
  }

  /** The same, beginning with a probe in any case. */
  void restartRepair() {
    wantsAll = true;
    probesFirst = true;
  }

  void skipPause() {
    skipsPause = true;
  }

  boolean skipsPause() {
    return skipsPause;
  }

  /** Somebody waits until it has the writes of this node. */
  void hurry() {
    urgent = true;
  }

  /** Somebody waits until it has the changes of all writers. */
  void hurryAll() {
    urgent = true;
    wantsAll = true;
  }

  void handleAccepted() {
    rejections = 0;
  }

  /** It has rejected a delta, and gets its changes again. */
  void handleRejection() {
    skipsPause = false;
    restartRepair();
    if (urgent && ++rejections >= MAX_REJECTIONS) {
      urgent = false;
    }
  }

  /**
   * A member whose store is full rejects all that is hurried to it. If it got that again without a
   * pause, it would fill the link for as long as somebody waits.
   */
  boolean keepsRejecting() {
    return rejections >= MAX_REJECTIONS;
  }

  /** Somebody waits until it confirms what was sent. Returns whether that takes a new prompt. */
  boolean requestPrompt() {
    if (promptDue) {
      return false;
    }
    promptDue = true;
    return true;
  }

  /** Returns whether a prompt is due, which the caller then sends. */
  boolean takePrompt() {
    boolean taken = promptDue;
    promptDue = false;
    return taken;
  }

  /** Changes the writers that it follows. Returns whether there are any. */
  boolean follow(OverlayMessage.Follow follow, VersionVector ours) {
    follow.stop().forEach(followed::remove);
    followed.addAll(follow.start());
    followed.removeIf(writer -> ours.get(writer) == 0 || ours.get(writer) == VersionVector.ALL);
    if (followed.isEmpty()) {
      return false;
    }
    probesFirst |= !follow.start().isEmpty();
    return true;
  }

  /** A writer has made changes. Returns whether they have begun to overtake. */
  boolean addNews(Replica writer) {
    return (waits() || isCatchingUp()) && !lagging.contains(writer) && news.add(writer);
  }

  /** Removes and returns the writer with the oldest news. */
  Replica takeNews() {
    Replica writer = news.iterator().next();
    news.remove(writer);
    return writer;
  }

  /** The changes of a writer have turned out to be unable to overtake. */
  void keepInBacklog(Replica writer) {
    lagging.add(writer);
  }

  /** Its changes leave as soon as the link has room. */
  void endPause() {
    due = true;
  }

  /** This node leaves, so it waits neither for a pause nor for the answer to a probe. */
  void flush() {
    due = true;
    probesFirst = false;
    probe = 0;
  }

  /** Its link has room. Returns whether it gets a delta; if not, none is due any more. */
  boolean beginDelta() {
    due &= isStreaming() && !isProbing();
    return due;
  }

  /** Returns whether the next delta is a probe. Only the first of several can be one. */
  boolean takeProbe(boolean more) {
    boolean probes = probesFirst && more && !urgent;
    probesFirst = false;
    return probes;
  }

  /** A delta was sent. After a probe, the next one waits for the answer. */
  void endDelta(long number, boolean isProbe) {
    probe = isProbe ? number : 0;
  }

  /** A delta of this size leaves more to send. */
  void addBacklog(long bytes) {
    backlogBytes += bytes;
  }

  /** All changes that are meant for it were sent. */
  void caughtUp() {
    wantsAll = false;
    urgent = false;
    skipsPause = false;
    due = false;
    backlogBytes = 0;
    news.clear();
    lagging.clear();
  }
}
