package dev.starling.core.overlay.peer;

import dev.starling.core.message.Feature;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The connected members that share the state. */
public final class SyncPeers {
  private final OverlayReplica replica;
  private final OverlayMembers members;
  private final Map<String, SyncPeer> peers = new LinkedHashMap<>();

  public SyncPeers(OverlayReplica replica, OverlayMembers members) {
    this.replica = replica;
    this.members = members;
  }

  /** Adds a member that has connected. */
  public SyncPeer add(String node, long syncNanos) {
    SyncPeer peer =
        new SyncPeer(
            node,
            members.supports(node, Feature.CHECKSUMS),
            members.supports(node, Feature.FOLLOWS),
            syncNanos);
    peers.put(node, peer);
    return peer;
  }

  public @Nullable SyncPeer remove(String node) {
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
    return peer != null && peer.isKnown() && Vectors.containsAll(peer.confirmedVector(), changes);
  }

  /** Returns whether a connected member has confirmed all changes of a vector. */
  public boolean hasConfirmed(String member, VersionVector changes) {
    SyncPeer peer = peers.get(member);
    return peer != null && peer.isKnown() && peer.confirmedVector().covers(changes);
  }
}
