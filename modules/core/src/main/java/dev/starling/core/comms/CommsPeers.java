package dev.starling.core.comms;

import dev.starling.core.api.Link;
import dev.starling.core.slice.Listing;
import dev.starling.core.slice.Slices;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** All nodes that messages are sent to, and an immutable list of the links to them. */
final class CommsPeers {
  private final Predicate<String> isMember;
  private final Predicate<String> isLeaf;
  final Slices slices;
  private final Map<String, CommsPeer> peers = new HashMap<>();

  private final Map<String, CommsPeer> inOrder = new TreeMap<>();
  private final Map<String, CommsPeer> withoutLeaves = new TreeMap<>();

  /** The peers sorted by name; null if the list has to be rebuilt. */
  private @Nullable List<CommsPeer> sorted;

  private final CommsPeer.QueuedTotal queued = new CommsPeer.QueuedTotal();

  /** Higher than the numbers of all critical messages to removed peers. */
  private long unusedNumber = 1;

  private final Listing<Link> links = new Listing<>();
  private final Function<String, @Nullable Link> reader = this::linkTo;

  CommsPeers(Predicate<String> isMember, Predicate<String> isLeaf, Slices slices) {
    this.slices = slices;
    this.isLeaf = isLeaf;
    this.isMember = isMember;
  }

  @Nullable CommsPeer get(String node) {
    return peers.get(node);
  }

  /** Returns the peer with that name, which is added if it is new. */
  CommsPeer add(String node) {
    CommsPeer peer = peers.get(node);
    if (peer == null) {
      peer = new CommsPeer(node, unusedNumber, queued, links.add(node));
      peers.put(node, peer);
      inOrder.put(node, peer);
      handleLeafChanged(node);
      sorted = null;
    }
    peer.row.changed();
    return peer;
  }

  void handleLeafChanged(String node) {
    CommsPeer peer = peers.get(node);
    if (peer == null || isLeaf.test(node)) {
      withoutLeaves.remove(node);
    } else {
      withoutLeaves.put(node, peer);
    }
  }

  /** Returns the peer for a node in the list of members; null if it is not in the list. */
  @Nullable CommsPeer member(String node) {
    CommsPeer peer = peers.get(node);
    if ((peer == null || peer.forgotten) && isMember.test(node)) {
      peer = add(node);
      peer.forgotten = false;
    }
    return peer != null && peer.forgotten ? null : peer;
  }

  /** Returns the peer for a node that is no member. It is removed once it is idle. */
  CommsPeer absent(String node) {
    CommsPeer peer = add(node);
    peer.forgotten = true;
    return peer;
  }

  /**
   * Removes a peer. If the node returns, its session continues, so message numbers must not start
   * again from 1.
   */
  void remove(CommsPeer peer) {
    unusedNumber = Math.max(unusedNumber, Math.max(peer.critical.next(), peer.topical.next()));
    peers.remove(peer.node, peer);
    inOrder.remove(peer.node, peer);
    withoutLeaves.remove(peer.node, peer);
    links.remove(peer.row);
    sorted = null;
  }

  /** Returns all peers, sorted by name. */
  List<CommsPeer> all() {
    List<CommsPeer> current = sorted;
    if (current == null) {
      current = List.copyOf(inOrder.values());
      sorted = current;
    }
    return current;
  }

  /** Returns the total size of the messages that wait for all nodes. */
  Tally queuedBytes() {
    return queued.bytes;
  }

  long outlivedMessages() {
    return queued.outlived;
  }

  long expiredMessages() {
    return queued.expired;
  }

  /** Returns whether there are too many leaves to visit {@link #all} in one step. */
  boolean hasManyLeaves() {
    return peers.size() - withoutLeaves.size() > slices.few();
  }

  /** Returns {@link #all} peers, but no leaves if there are many. */
  List<CommsPeer> withoutFleet() {
    return hasManyLeaves() ? List.copyOf(withoutLeaves.values()) : all();
  }

  boolean areLinksBehind() {
    return links.isBehind();
  }

  /** Returns all links, sorted by node name. Immutable. */
  List<Link> links() {
    return links.read(reader);
  }

  private @Nullable Link linkTo(String node) {
    CommsPeer peer = peers.get(node);
    return peer == null || peer.forgotten ? null : peer.snapshot();
  }
}
