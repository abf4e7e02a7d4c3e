package dev.starling.core.overlay.retirement;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.overlay.peer.OverlayOutput;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.overlay.peer.SyncPeers;
import dev.starling.core.overlay.peer.Vectors;
import dev.starling.core.overlay.repair.VectorSender;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.core.port.Now;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Retires old incarnations, and keeps that of this node above those that members know. */
public final class Incarnations {
  private final OverlayReplica replica;
  private final SyncPeers peers;
  private final VectorSender vectors;
  private final OverlayOutput output;
  private final IncarnationRetirement retirement;
  private final UnretiredStarts unretired;
  private final Gaps gaps;
  private final long retentionNanos;
  private boolean ownChangesIgnored;

  public Incarnations(
      Duration retention,
      OverlayReplica replica,
      SyncPeers peers,
      VectorSender vectors,
      OverlayOutput output,
      OverlayMembers members,
      Gaps gaps) {
    this.gaps = gaps;
    this.replica = replica;
    this.peers = peers;
    this.vectors = vectors;
    this.output = output;
    this.unretired = new UnretiredStarts(members);
    // A node that is present says itself which changes it has.
    this.retirement =
        new IncarnationRetirement(
            retention,
            members,
            last ->
                peers.get(last.node()) == null
                    && !last.node().equals(replica.node())
                    && gaps.existUpTo(last));
    this.retentionNanos = retention.toNanos();
  }

  /**
   * Raises the incarnation of this node if another member knows a later one. Also if that member
   * knows changes of the current incarnation that this process has not made: its next changes would
   * be mistaken for those.
   */
  public void raiseOwnAbove(Now now, SyncPeer peer, VersionVector theirs) {
    long latest = theirs.latestIncarnation(replica.node()).orElse(Long.MIN_VALUE);
    ownChangesIgnored = ignoresOwnChanges(now, peer, theirs);
    if (ownChangesIgnored || latest > replica.self().incarnation()) {
      output.higherIncarnationSeen(now, Math.max(latest, replica.self().incarnation()));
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
              && peer.confirmedVector().get(former.getKey()) >= made;
      if (theirs.get(former.getKey()) > made && !regular) {
        return true;
      }
    }
    return theirs.get(replica.self()) > ours.get(replica.self());
  }

  /**
   * Returns whether the incarnation is being raised because a member would ignore changes of it.
   */
  public boolean areOwnChangesIgnored() {
    return ownChangesIgnored;
  }

  /**
   * Retires the incarnations that a member has retired if it had the same changes of them as this
   * node. Otherwise one of the two may lack changes, and this node pulls the member's store.
   */
  public void adopt(Now now, SyncPeer peer, VersionVector heardBefore, OverlayMessage.State state) {
    VersionVector theirs = state.vector();
    if (replica.vector().coversRetired(theirs)) {
      return;
    }
    if (state.unadoptable() && !hasStoreOf(peer, state)) {
      return;
    }
    Map<String, Long> incarnations = theirs.retired();
    incarnations
        .entrySet()
        .removeIf(
            entry -> !replica.vector().isSameUpTo(heardBefore, entry.getKey(), entry.getValue()));
    retire(now, incarnations);
  }

  /** Returns whether the store of a member differs from this one only in its retirements. */
  private boolean hasStoreOf(SyncPeer peer, OverlayMessage.State state) {
    return state.digest() == replica.store().digest()
        && peer.theirVector().covers(replica.vector())
        && Vectors.changesBeyond(peer.theirVector(), replica.vector()) == 0;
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
    for (SyncPeer peer : peers.all()) {
      incarnations.forEach((node, through) -> {
        if (peer.isKnown() && before.isSameUpTo(peer.theirVector(), node, through)) {
          // It will also retire them when it receives the vector, or pull a snapshot.
          peer.expectRetired(node, through);
          vectors.announceRetirement(peer, node, through);
        }
      });
    }
    vectors.changed(now);
  }

  /** Returns the text of a problem if very many incarnations are not retired; otherwise null. */
  public @Nullable String warning() {
    return unretired.warning(replica.vector());
  }

  public boolean awaitsConfirmations() {
    return retirement.awaitsConfirmations();
  }

  public void advance(Now now) {
    gaps.retry(now);
    Map<String, Long> due = retirement.due(now, replica.vector(), replica.self(), peers.all());
    if (!due.isEmpty()) {
      due.keySet().forEach(node -> gaps.handleRetiring(now, node));
      retire(now, due);
    }
  }

  public long untilNextNanos(Now now) {
    return retirement.untilNextNanos(now, replica.vector(), replica.self());
  }
}
