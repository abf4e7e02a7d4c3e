package dev.starling.core.overlay;

import dev.starling.core.api.OverlayConfig;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.Feature;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.port.Now;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends changes to connected members that lack them, and asks for changes that this node lacks. See
 * {@code docs/protocols/overlay.md}.
 */
final class Synchronizer {
  /** Time before this node asks for changes that it lacks. Usually they arrive earlier. */
  private static final long ASK_AFTER_NANOS = 50_000_000;

  /** So many changes are sent as deltas, however small the store is. */
  private static final int FEW_CHANGES = 1_024;

  private final OverlayReplica replica;
  private final TacticalOverlay.Effects effects;
  private final Fanout fanout;
  private final Outlet outlet;
  private final DeltaSender deltas;
  private final SnapshotSenders snapshots;
  private final Feed feed;
  private final AckSender acks;
  private final FollowedWriters followed;
  private final VectorSender vectors;
  private final ReceivedSummaries summaries = new ReceivedSummaries();
  private final SnapshotTransfer transfer;
  private final IncarnationRetirement retirement;
  private final long syncNanos;
  private final long retentionNanos;

  /** Connected members. Those that received the version vector last come last. */
  private final Map<String, SyncPeer> peers = new LinkedHashMap<>();

  /** Members that have changes which this node lacks. */
  private final Set<SyncPeer> asking = new LinkedHashSet<>();

  private long nacks;
  private long divergences;
  private long contradictions;
  private long memoryRefusals;
  private boolean ownChangesIgnored;

  /** Whether this node lacks changes because there was no memory for them. */
  private boolean outOfMemory;

  Synchronizer(
      OverlayConfig config,
      OverlayReplica replica,
      RandomGenerator random,
      TacticalOverlay.Effects effects) {
    this.replica = replica;
    this.effects = effects;
    this.retirement = new IncarnationRetirement(config.replicaRetention(), effects);
    this.syncNanos = config.syncInterval().toNanos();
    this.retentionNanos = config.replicaRetention().toNanos();
    this.fanout = new Fanout(replica.node());
    this.snapshots = new SnapshotSenders(replica, random);
    this.outlet =
        new Outlet(
            effects,
            syncNanos,
            (now, peer) -> poll(now, peer.node, DeltaSender.MAX_BATCH_BYTES),
            peer -> peer.number - peer.acknowledged + snapshots.unanswered(peer));
    this.deltas =
        new DeltaSender(
            replica, peers, fanout, outlet, new MergePause(effects, peers.keySet(), syncNanos));
    this.feed = new Feed(replica.expiry, deltas, snapshots, effects);
    this.acks = new AckSender(effects, syncNanos);
    this.vectors = new VectorSender(config, replica, peers, deltas, fanout, effects);
    this.transfer = new SnapshotTransfer(replica, random, effects, vectors::send);
    this.followed = new FollowedWriters(replica, fanout, transfer, effects);
  }

  /**
   * Returns the number of connected members that are not known to be in sync with this node: either
   * the exchange of version vectors or of changes is not complete.
   */
  int unsettled() {
    int unsettled = 0;
    for (SyncPeer peer : peers.values()) {
      boolean settled =
          peer.known
              && !peer.waits
              && peer.number == peer.acknowledged
              && !deltas.isPending(peer)
              && !asking.contains(peer);
      unsettled += settled ? 0 : 1;
    }
    return unsettled;
  }

  boolean hasMembers() {
    return !peers.isEmpty();
  }

  /** Returns whether a connected member has received all writes of this node since its start. */
  boolean areOwnWritesReceived() {
    List<Dot> written = replica.lastOwnChanges();
    return written.isEmpty()
        || peers.values().stream()
            .anyMatch(
                peer ->
                    peer.known
                        && containsAll(
                            peer.number == peer.acknowledged
                                ? peer.expectedVector
                                : peer.confirmedVector,
                            written));
  }

  /** Returns the names of the connected members. */
  Set<String> members() {
    return peers.keySet();
  }

  /** See {@link TacticalOverlay#hasDataOf}. */
  boolean hasDataOf(String member) {
    SyncPeer peer = peers.get(member);
    if (peer == null || !peer.known) {
      return false;
    }
    if (peer.firstVector != null && replica.vector().covers(peer.firstVector)) {
      peer.firstVector = null;
    }
    return peer.firstVector == null;
  }

  /** Returns whether a connected member has confirmed these changes. */
  boolean hasConfirmed(String member, List<Dot> changes) {
    SyncPeer peer = peers.get(member);
    return peer != null && peer.known && containsAll(peer.confirmedVector, changes);
  }

  static boolean containsAll(VersionVector vector, List<Dot> changes) {
    for (Dot change : changes) {
      if (!vector.contains(change)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether a connected member has confirmed all changes of a vector. */
  boolean hasConfirmed(String member, VersionVector changes) {
    SyncPeer peer = peers.get(member);
    return peer != null && peer.known && peer.confirmedVector.covers(changes);
  }

  /** See {@link DeltaSender#hurryOwnWrites}. */
  void hurryOwnWrites(Now now, Collection<String> nodes) {
    deltas.hurryOwnWrites(now, nodes);
  }

  /** Returns the members that usually get the writes of this node directly. */
  List<String> directTargets() {
    return fanout.targets(replica.node());
  }

  /** See {@link DeltaSender#hurryAll}. */
  void hurryAll(Now now, VersionVector wanted) {
    deltas.hurryAll(now, wanted);
  }

  /** This node has merged a store that did not come from a member. */
  void handleMerged(Now now) {
    deltas.hurryAll(now, replica.vector());
    changed(now);
  }

  /** Deltas rejected because a causal predecessor was missing. */
  long nacks() {
    return nacks;
  }

  /** How often a member had an equal version vector and different contents. */
  long divergences() {
    return divergences;
  }

  /** Messages dropped because their content was inconsistent. */
  long contradictions() {
    return contradictions;
  }

  /** How often changes of members were not accepted because there was no memory for them. */
  long memoryRefusals() {
    return memoryRefusals;
  }

  boolean isOutOfMemory() {
    return outOfMemory;
  }

  void handleConnected(Now now, String node) {
    SyncPeer peer =
        new SyncPeer(
            node,
            effects.supports(node, Feature.CHECKSUMS),
            effects.supports(node, Feature.FOLLOWS));
    peers.put(node, peer);
    fanout.add(node);
    replica.expiry.setMembers(peers.size());
    List<OverlayMessage.RemainingLife> lives = replica.expiry.firstLives(now);
    if (!lives.isEmpty()) {
      effects.send(node, new OverlayMessage.RemainingLives(lives));
    }
    vectors.handleConnected(now, node);
  }

  void handleDisconnected(Now now, String node) {
    SyncPeer peer = peers.remove(node);
    if (peer != null) {
      fanout.remove(node);
      outlet.handleDisconnected(peer);
      deltas.handleDisconnected(peer);
      snapshots.handleDisconnected(node);
      acks.handleDisconnected(peer);
      followed.handleDisconnected(peer);
      vectors.handleDisconnected();
      summaries.discard(peer);
      asking.remove(peer);
      replica.expiry.setMembers(peers.size());
      transfer.handleDisconnected(now, node);
    }
  }

  void setTree(@Nullable ForwardingTree tree) {
    fanout.setTree(tree);
    if (tree != null) {
      followed.stopAll();
    }
    vectors.setTree(tree);
    replica.expiry.setSwarmSize(tree == null ? 0 : tree.size());
  }

  boolean awaitsConfirmations() {
    return retirement.awaitsConfirmations();
  }

  /** See {@link TacticalOverlay#poll}. */
  @Nullable OverlayMessage poll(Now now, String node, int maxBytes) {
    SyncPeer peer = peers.get(node);
    return peer == null ? null : feed.poll(now, peer, maxBytes);
  }

  void handleMessage(Now now, String from, OverlayMessage message) {
    SyncPeer peer = peers.get(from);
    if (peer == null) {
      return;
    }
    try {
      message.passTo(new Received(now, peer));
    } catch (IllegalArgumentException contradiction) {
      contradictions++;
      transfer.abandon(now, from);
    } catch (StoreLimits.NoMemoryException full) {
      memoryRefusals++;
      outOfMemory = true;
      if (!(message instanceof OverlayMessage.Changes)) {
        transfer.handleNoMemory(now, from);
      }
      pullFrom(now, peer);
    }
    outlet.send(now, peer);
  }

  /**
   * A message from a member could not be decoded. The member will not send its changes again, so
   * this node pulls the complete store.
   */
  void handleLost(Now now, String from) {
    SyncPeer peer = peers.get(from);
    if (peer == null) {
      return;
    }
    transfer.abandon(now, from);
    pullFrom(now, peer);
  }

  private void pullFrom(Now now, SyncPeer peer) {
    peer.requestPull(now.nanos() + ASK_AFTER_NANOS);
    asking.add(peer);
  }

  /**
   * Changes of a member were refused, because it may not write. They are acknowledged, so that it
   * does not send them again and again.
   */
  void handleRefused(String from, OverlayMessage.Changes changes) {
    SyncPeer peer = peers.get(from);
    if (peer != null) {
      peer.expect(changes.delta(), replica.vector());
      effects.send(from, new OverlayMessage.Ack(changes.number(), true, true));
    }
  }

  /** Handles one message of a member. */
  private final class Received implements OverlayMessage.Handler {
    private final Now now;
    private final SyncPeer peer;

    Received(Now now, SyncPeer peer) {
      this.now = now;
      this.peer = peer;
    }

    @Override
    public void handle(OverlayMessage.State state) {
      handleState(now, peer, state);
    }

    @Override
    public void handle(OverlayMessage.Summary summary) {
      OverlayMessage.State state = summaries.expand(summary, replica.vector());
      if (state == null) {
        summaries.postpone(now, peer, summary);
      } else {
        handle(state);
      }
    }

    @Override
    public void handle(OverlayMessage.StateRequest request) {
      vectors.answer(now, peer.node, request);
    }

    @Override
    public void handle(OverlayMessage.Changes changes) {
      handleChanges(now, peer, changes);
    }

    @Override
    public void handle(OverlayMessage.Ack ack) {
      deltas.handleAck(now, peer, ack);
    }

    @Override
    public void handle(OverlayMessage.Nack nack) {
      deltas.handleNack(now, peer, nack);
    }

    @Override
    public void handle(OverlayMessage.Offer offer) {
      transfer.handleOffer(now, peer.node);
    }

    @Override
    public void handle(OverlayMessage.Pull pull) {
      snapshots.handlePull(now, peer, pull);
      sendSnapshot();
    }

    @Override
    public void handle(OverlayMessage.Fetch fetch) {
      snapshots.handleFetch(now, peer, fetch);
      sendSnapshot();
    }

    @Override
    public void handle(OverlayMessage.Inspect inspect) {
      snapshots.handleInspect(now, peer, inspect);
      sendSnapshot();
    }

    private void sendSnapshot() {
      if (snapshots.isRunning(peer)) {
        peer.offered = false;
        peer.holdBack();
        outlet.wake(now, peer, !peer.hasPressing());
      }
    }

    @Override
    public void handle(OverlayMessage.Range range) {
      raiseIncarnationAbove(now, peer, range.vector());
      received(transfer.handleRange(now, peer.node, range, null));
    }

    @Override
    public void handle(OverlayMessage.News news) {
      raiseIncarnationAbove(now, peer, news.range().vector());
      received(transfer.handleRange(now, peer.node, news.range(), news.checksum()));
    }

    @Override
    public void handle(OverlayMessage.Checksums checksums) {
      received(transfer.handleChecksums(now, peer.node, checksums));
    }

    private void received(boolean merged) {
      if (merged) {
        outOfMemory = false;
        peer.pullDue = false;
        // The member may have announced more than its snapshot had.
        peer.askNanos = now.nanos() + ASK_AFTER_NANOS;
        deltas.handleMerged(now);
        changed(now);
      }
    }

    @Override
    public void handle(OverlayMessage.Follow follow) {
      deltas.handleFollow(now, peer, follow);
    }

    @Override
    public void handle(OverlayMessage.RemainingLives lives) {
      replica.expiry.handleLives(now, lives.lives());
    }
  }

  private void handleChanges(Now now, SyncPeer peer, OverlayMessage.Changes changes) {
    Delta<OverlayKey, Value.Dictionary> delta = changes.delta();
    VersionVector before = replica.vector();
    peer.expect(delta, before);
    peer.confirm(delta.spans());
    if (!replica.receive(now, delta)) {
      nacks++;
      effects.send(peer.node, new OverlayMessage.Nack(changes.number(), replica.vector()));
      return;
    }
    boolean unique = changes.more() && isOwnAndNew(peer, delta, before);
    acks.applied(now, peer, changes, transfer.handleBatch(now, peer.node, changes.more(), unique));
    followed.handleDelta(peer, delta);
    if (!replica.vector().equals(before)) {
      for (Delta.Span span : delta.spans()) {
        deltas.sendToTargets(now, span.replica(), 1);
      }
      changed(now);
    }
  }

  private static boolean isOwnAndNew(SyncPeer peer, Delta<?, ?> delta, VersionVector before) {
    return delta.spans().stream()
        .allMatch(
            span ->
                span.replica().node().equals(peer.node)
                    && span.after() >= before.get(span.replica()));
  }

  private void handleState(Now now, SyncPeer peer, OverlayMessage.State state) {
    summaries.discard(peer);
    boolean mayWrite = effects.mayWrite(peer.node);
    if (mayWrite) {
      replica.handleClock(now, peer.node, state.clockMillis());
      raiseIncarnationAbove(now, peer, state.vector());
    }
    // Shares the names of replicas with this node's vector, since thousands of vectors contain the
    // same ones.
    VersionVector theirs = state.vector().sharing(replica.vector());
    VersionVector heardBefore = peer.known ? peer.theirVector : null;
    peer.theirVector = state.full() ? theirs : peer.theirVector.join(theirs);
    peer.theirVectorNanos = now.nanos();
    peer.confirmedVector = peer.theirVector.join(peer.confirmedVector);
    if (!peer.known) {
      peer.firstVector = peer.theirVector;
    }
    if (heardBefore != null && mayWrite) {
      adopt(now, heardBefore, theirs);
    }
    VersionVector expected = peer.expectedVector;
    boolean isFirst = !peer.known;
    boolean wasReceiving = peer.known && !peer.waits;
    peer.expectedVector = expected.join(peer.theirVector);
    peer.known = true;
    snapshots.handleState(peer);
    peer.waits = snapshots.isRunning(peer);
    peer.probesFirst |= !wasReceiving;
    peer.probe = 0;
    peer.lagging.clear();
    VersionVector ours = replica.vector();
    if (ours.equals(peer.theirVector) && state.digest() != replica.store().digest()) {
      divergences++;
      effects.send(peer.node, new OverlayMessage.Offer());
    }
    peer.offered = (isFirst || peer.offered) && isStoreSmallerThanChanges(peer.expectedVector);
    if (peer.offered) {
      peer.holdBack();
      effects.send(peer.node, new OverlayMessage.Offer());
    } else if (!peer.expectedVector.covers(ours)) {
      if (vectors.isChoosy(peer) ? isFirst : !wasReceiving || isStalled(peer, expected)) {
        peer.probesFirst |= !peer.wantsAll;
        peer.wantsAll = true;
      }
      deltas.sendTo(now, peer);
    }
    if (mayWrite && !ours.covers(peer.theirVector) && asking.add(peer)) {
      peer.askNanos = now.nanos() + ASK_AFTER_NANOS;
    }
  }

  /**
   * Returns whether most changes that a member lacks were replaced, so that it should skip them.
   */
  private boolean isStoreSmallerThanChanges(VersionVector theirs) {
    return changesBeyond(replica.vector(), theirs) > FEW_CHANGES + 2L * replica.store().size();
  }

  /** Returns the number of changes that only the first vector contains. */
  static long changesBeyond(VersionVector ours, VersionVector theirs) {
    long[] lacking = {0};
    ours.forEachNewerThan(theirs, (writer, known, upTo) -> lacking[0] += upTo - known);
    return lacking[0];
  }

  /**
   * Returns whether a member lacks changes of a replica, and has received none of that replica from
   * other nodes since its previous vector. Otherwise the rest is probably on its way, too.
   */
  private boolean isStalled(SyncPeer peer, VersionVector expectedBefore) {
    boolean[] stalled = {false};
    replica
        .vector()
        .forEachNewerThan(
            peer.expectedVector,
            (origin, known, upTo) -> stalled[0] |= known == expectedBefore.get(origin));
    return stalled[0];
  }

  /**
   * Raises the incarnation of this node if another member knows a later one. Also if that member
   * knows changes of the current incarnation that this process has not made: its next changes would
   * be mistaken for those.
   */
  private void raiseIncarnationAbove(Now now, SyncPeer peer, VersionVector theirs) {
    long latest = theirs.latestIncarnation(replica.node()).orElse(Long.MIN_VALUE);
    ownChangesIgnored = ignoresOwnChanges(now, peer, theirs);
    if (ownChangesIgnored || latest > replica.self().incarnation()) {
      effects.higherIncarnationSeen(now, Math.max(latest, replica.self().incarnation()));
    }
    ownChangesIgnored = false;
    if (theirs.get(replica.self()) == VersionVector.ALL) {
      throw new IllegalArgumentException(
          "it retires the incarnation of this node, " + replica.self());
    }
  }

  private boolean ignoresOwnChanges(Now now, SyncPeer peer, VersionVector theirs) {
    VersionVector ours = replica.vector();
    for (Map.Entry<Replica, Long> former : replica.formerSinceNanos().entrySet()) {
      long made = ours.get(former.getKey());
      // A regular retirement comes long after the end, from a member that has all these changes.
      boolean regular =
          now.nanos() - former.getValue() >= retentionNanos / 2
              && peer.confirmedVector.get(former.getKey()) >= made;
      if (theirs.get(former.getKey()) > made && !regular) {
        return true;
      }
    }
    return theirs.get(replica.self()) > ours.get(replica.self());
  }

  /**
   * Returns whether the incarnation is being raised because a member would ignore changes of it.
   */
  boolean areOwnChangesIgnored() {
    return ownChangesIgnored;
  }

  /** Returns whether members are connected, and this node has the data of each that may write. */
  boolean hasDataOfAll() {
    return !peers.isEmpty()
        && peers.keySet().stream().allMatch(node -> hasDataOf(node) || !effects.mayWrite(node));
  }

  /**
   * Retires the incarnations that a member has retired if it had the same changes of them as this
   * node. Otherwise one of the two may lack changes, and this node pulls the member's store.
   */
  private void adopt(Now now, VersionVector heardBefore, VersionVector theirs) {
    Map<String, Long> incarnations = theirs.retired();
    incarnations
        .entrySet()
        .removeIf(
            entry -> !replica.vector().isSameUpTo(heardBefore, entry.getKey(), entry.getValue()));
    retire(now, incarnations);
  }

  private void retire(Now now, Map<String, Long> incarnations) {
    VersionVector before = replica.vector();
    incarnations
        .entrySet()
        .removeIf(
            entry -> before.get(Replica.of(entry.getKey(), entry.getValue())) == VersionVector.ALL);
    if (incarnations.isEmpty()) {
      return;
    }
    replica.retire(incarnations);
    for (SyncPeer peer : peers.values()) {
      incarnations.forEach(
          (node, through) -> {
            if (peer.known && before.isSameUpTo(peer.theirVector, node, through)) {
              // It will also retire them when it receives the vector, or pull a snapshot.
              peer.expectedVector = peer.expectedVector.withRetired(node, through);
              peer.newsDue = true;
            }
          });
    }
    vectors.changed(now);
  }

  /** This node has made a number of changes in one step. */
  void handleWritten(Now now, int changes) {
    deltas.sendToTargets(now, replica.self(), changes);
    changed(now);
  }

  /**
   * The store has changed. Members that do not receive the change directly have to get the version
   * vector.
   */
  private void changed(Now now) {
    deltas.countChange(now);
    summaries.ownVectorChanged(replica.vector());
    vectors.changed(now);
  }

  /** Sends all remaining changes to all members, since this node leaves. */
  void handleLeave(Now now) {
    peers.values().forEach(peer -> feed.handleLeave(now, peer));
  }

  void advance(Now now) {
    deltas.advance(now);
    outlet.advance(now);
    acks.advance(now);
    snapshots.advance(now);
    handleDueSummaries(now);
    for (SyncPeer peer : List.copyOf(asking)) {
      ask(now, peer);
    }
    if (asking.isEmpty()) {
      followed.handleCaughtUp();
    }
    transfer.advance(now);
    retire(now, retirement.due(now, replica.vector(), replica.self(), peers.values()));
    vectors.advance(now);
  }

  /** Returns the nanoseconds until {@link #advance} is due; {@link Long#MAX_VALUE} if never. */
  long untilNextNanos(Now now) {
    long until = Math.min(deltas.untilNextNanos(now), vectors.untilNextNanos(now));
    until = Math.min(until, Math.min(outlet.untilNextNanos(now), acks.untilNextNanos(now)));
    for (SyncPeer peer : asking) {
      until = Math.min(until, peer.askNanos - now.nanos());
    }
    until = Math.min(until, retirement.untilNextNanos(now, replica.vector(), replica.self()));
    until = Math.min(until, summaries.untilNextNanos(now));
    return Math.min(until, transfer.untilNextNanos(now));
  }

  /** Compares postponed summaries again, and requests the vectors that still do not match. */
  private void handleDueSummaries(Now now) {
    for (var due = summaries.pollDue(now); due != null; due = summaries.pollDue(now)) {
      OverlayMessage.State state = summaries.expand(due.summary(), replica.vector());
      if (state == null) {
        effects.send(due.peer().node, new OverlayMessage.StateRequest());
      } else {
        handleMessage(now, due.peer().node, state);
      }
    }
  }

  private void ask(Now now, SyncPeer peer) {
    if (!peer.pullDue && replica.vector().covers(peer.theirVector)) {
      asking.remove(peer);
    } else if (peer.pullDue && now.nanos() - peer.askNanos >= 0) {
      peer.pullStarted(now.nanos());
      transfer.handleOffer(now, peer.node);
    } else if (now.nanos() - peer.askNanos >= 0) {
      peer.askNanos = now.nanos() + syncNanos;
      if (replica.vector().coversRetired(peer.theirVector)) {
        askForChanges(now, peer);
      } else if (!transfer.isBusy()) {
        transfer.handleOffer(now, peer.node);
      }
    }
  }

  private void askForChanges(Now now, SyncPeer peer) {
    List<Replica> overdue = followed.overdue(now, peer);
    if (!overdue.isEmpty()) {
      vectors.send(now, peer.node, false);
      followed.follow(now, peer, overdue);
    } else if (!transfer.isBusy() && !vectors.isChoosy(peer)) {
      vectors.send(now, peer.node, false);
    }
  }
}
