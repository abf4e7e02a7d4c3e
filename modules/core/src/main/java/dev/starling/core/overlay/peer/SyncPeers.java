package dev.starling.core.overlay.peer;

import dev.starling.core.message.Feature;
import dev.starling.core.message.LeafPace;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The connected members that share the state. */
public final class SyncPeers {
  private final OverlayReplica replica;
  private final OverlayMembers members;
  private final Map<String, SyncPeer> peers = new LinkedHashMap<>();

  /** The members other than leaves that confirm only what is on their disks. */
  private final Set<String> durable = new HashSet<>();

  public SyncPeers(OverlayReplica replica, OverlayMembers members) {
    this.replica = replica;
    this.members = members;
  }

  /** Adds a member that has connected. */
  public SyncPeer add(String node, long syncNanos) {
    LeafPace pace = members.leafPace(node);
    SyncPeer peer =
        new SyncPeer(
            node,
            relationTo(node),
            members.supports(node, Feature.DURABLE_ACKS),
            pace == null ? syncNanos : pace.syncInterval().toNanos());
    peers.put(node, peer);
    if (peer.isDurable() && !peer.isLeaf()) {
      durable.add(node);
    }
    return peer;
  }

  private SyncPeer.Relation relationTo(String node) {
    if (members.isLeaf() == members.isLeaf(node)) {
      return SyncPeer.Relation.EQUAL;
    }
    return members.isLeaf() ? SyncPeer.Relation.BASE : SyncPeer.Relation.LEAF;
  }

  /** Returns whether a member on which this node may count has {@code durableAcks}. */
  public boolean isAnyDurable() {
    return !durable.isEmpty();
  }

  /** Returns whether members take a request of this node to sync casual changes now. */
  public boolean canAskToSync() {
    return members.mayWriteItself();
  }

  public @Nullable SyncPeer remove(String node) {
    durable.remove(node);
    return peers.remove(node);
  }

  public @Nullable SyncPeer get(String node) {
    return peers.get(node);
  }

  /** Returns all of them. Those that received the version vector last come last. */
  public Collection<SyncPeer> all() {
    return peers.values();
  }

  /** Returns their names, in the same order. */
  public Set<String> names() {
    return peers.keySet();
  }

  /** Returns the names of those on which this node may count: all but leaves. */
  public List<String> keepers() {
    List<String> keepers = new ArrayList<>(peers.keySet());
    keepers.removeIf(members::isLeaf);
    return keepers;
  }

  public int size() {
    return peers.size();
  }

  /** A member has had its turn to receive the version vector. */
  public void moveToEnd(SyncPeer peer) {
    peers.remove(peer.node());
    peers.put(peer.node(), peer);
  }

  /** Returns whether this node has everything that a member had when it connected. */
  public boolean hasDataOf(String member) {
    SyncPeer peer = peers.get(member);
    return peer != null && peer.isLoadedInto(replica.vector());
  }

  /** Returns whether members are connected, and this node has the data of each that may write. */
  public boolean hasDataOfAll() {
    return !peers.isEmpty()
        && peers.keySet().stream().allMatch(node -> hasDataOf(node) || !members.mayWrite(node));
  }

  /** Returns whether a connected member has confirmed these changes. */
  public boolean hasConfirmed(String member, List<Dot> changes) {
    SyncPeer peer = peers.get(member);
    return peer != null && peer.hasConfirmed(changes);
  }

  /** Returns whether a connected member has confirmed all changes of a vector. */
  public boolean hasConfirmed(String member, VersionVector changes) {
    SyncPeer peer = peers.get(member);
    return peer != null && peer.isKnown() && peer.confirmedVector().covers(changes);
  }

  /** Returns whether a member has confirmed these changes, and does not put off their sync. */
  public boolean keeps(String member, List<Dot> changes) {
    return hasConfirmed(member, changes)
        && isSyncing(member, syncing -> Vectors.containsAll(syncing, changes));
  }

  /** The same for all changes of a vector. */
  public boolean keeps(String member, VersionVector changes) {
    return hasConfirmed(member, changes) && isSyncing(member, syncing -> syncing.covers(changes));
  }

  private boolean isSyncing(String member, Predicate<VersionVector> suffices) {
    SyncPeer peer = peers.get(member);
    return peer != null && (!canAskToSync() || suffices.test(peer.syncingVector()));
  }
}
