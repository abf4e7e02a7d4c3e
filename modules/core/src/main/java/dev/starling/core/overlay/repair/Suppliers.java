package dev.starling.core.overlay.repair;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.overlay.peer.OverlayOutput;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.overlay.peer.SyncPeers;
import dev.starling.core.overlay.sending.DeltaSender;
import dev.starling.core.port.Now;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which links between leaves and bases carry changes, so that a leaf with several bases
 * pays for each change once.
 *
 * <p>A leaf names one base as its supplier. Each other base stands by for as long as it reaches
 * that supplier, and otherwise supplies the leaf, too. The leaf sends its own changes to the bases
 * that supply it.
 */
public final class Suppliers {
  private final String self;
  private final SyncPeers peers;
  private final DeltaSender deltas;
  private final VectorSender vectors;
  private final OverlayOutput output;
  private final OverlayMembers members;

  /** On a base: the supplier that each leaf has named. */
  private final Map<SyncPeer, String> named = new LinkedHashMap<>();

  /** The node that this one has last named to each leaf or base. */
  private final Map<SyncPeer, String> told = new HashMap<>();

  /** On a leaf that leaves: when it has asked each standby base for its state. */
  private final Map<SyncPeer, Long> askedNanos = new HashMap<>();

  /** On a leaf: its supplier. */
  private @Nullable SyncPeer chosen;

  public Suppliers(
      String self,
      SyncPeers peers,
      DeltaSender deltas,
      VectorSender vectors,
      OverlayOutput output,
      OverlayMembers members) {
    this.self = self;
    this.peers = peers;
    this.deltas = deltas;
    this.vectors = vectors;
    this.output = output;
    this.members = members;
  }

  public void handleSupplier(Now now, SyncPeer peer, String supplier) {
    if (peer.isLeaf()) {
      named.put(peer, supplier);
      serve(now, peer, supplier);
    } else if (peer.isBase()) {
      deltas.setSupplied(now, peer, supplier.equals(self));
    }
  }

  public void handleDisconnected(SyncPeer peer) {
    named.remove(peer);
    told.remove(peer);
    askedNanos.remove(peer);
    chosen = chosen == peer ? null : chosen;
  }

  /** Asks the standby bases what they have, since their last states may be many turns old. */
  public void prepareHandover(Now now) {
    for (SyncPeer peer : List.copyOf(peers.all())) {
      if (peer.isBase() && peer != chosen && askedNanos.putIfAbsent(peer, now.nanos()) == null) {
        vectors.request(now, peer.node(), new OverlayMessage.StateRequest());
        deltas.hurryOwnWrites(now, List.of(peer.node()));
      }
    }
  }

  /** Returns whether a base has not yet answered {@link #prepareHandover}. */
  public boolean awaitsState(SyncPeer peer) {
    Long asked = askedNanos.get(peer);
    return asked != null && peer.theirVectorNanos() - asked < 0;
  }

  /** Connections, health or rights may have changed. */
  public void review(Now now) {
    if (members.isLeaf()) {
      choose(now);
    } else {
      named.forEach((leaf, supplier) -> serve(now, leaf, supplier));
    }
  }

  /** Keeps the supplier until another base is fit and it is not. */
  private void choose(Now now) {
    if (peers.all().isEmpty()) {
      return; // A restricted leaf never has any.
    }
    List<SyncPeer> bases = peers.all().stream().filter(SyncPeer::isBase).toList();
    for (SyncPeer base : bases) {
      if (chosen == null || (!isFit(chosen.node()) && isFit(base.node()))) {
        chosen = base;
      }
    }
    SyncPeer supplier = chosen;
    if (supplier != null) {
      bases.forEach(base -> tell(now, base, supplier.node()));
    }
  }

  private void serve(Now now, SyncPeer leaf, String supplier) {
    boolean supplies = supplier.equals(self) || !reaches(supplier);
    tell(now, leaf, supplies ? leaf.node() : supplier);
    deltas.setSupplied(now, leaf, supplies && members.mayWriteItself());
  }

  /** With partial views, a live member need not be connected. */
  private boolean reaches(String base) {
    return peers.get(base) == null ? members.incarnationOf(base).isPresent() : isFit(base);
  }

  private boolean isFit(String base) {
    return members.isReachable(base) && members.mayWrite(base);
  }

  private void tell(Now now, SyncPeer peer, String supplier) {
    String before = told.put(peer, supplier);
    if (supplier.equals(before)) {
      return;
    }
    if (before != null && supplier.equals(peer.node())) {
      vectors.send(now, peer.node(), false); // Or it would repeat what has come another way.
    }
    output.send(peer.node(), new OverlayMessage.Supplier(supplier));
  }
}
