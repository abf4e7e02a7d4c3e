package dev.starling.core.comms;

import dev.starling.core.api.Link;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** All nodes that messages are sent to, and an immutable list of the links to them. */
final class CommsPeers {
  private final Predicate<String> isMember;
  private final Map<String, CommsPeer> peers = new HashMap<>();

  /** Sorted by name, except for those that were added last. Sorting that takes linear time. */
  private final List<CommsPeer> inOrder = new ArrayList<>();

  /** The peers sorted by name; null if the list has to be rebuilt. */
  private @Nullable List<CommsPeer> sorted;

  private final CommsPeer.QueuedTotal queued = new CommsPeer.QueuedTotal();

  /** Higher than the numbers of all critical messages to removed peers. */
  private long unusedNumber = 1;

  /** Null if the list has to be rebuilt. */
  private @Nullable List<Link> links = List.of();

  CommsPeers(Predicate<String> isMember) {
    this.isMember = isMember;
  }

  @Nullable CommsPeer get(String node) {
    return peers.get(node);
  }

  /** Returns the peer with that name, which is added if it is new. */
  CommsPeer add(String node) {
    CommsPeer peer = peers.get(node);
    if (peer == null) {
      peer = new CommsPeer(node, unusedNumber, queued);
      peers.put(node, peer);
      inOrder.add(peer);
      sorted = null;
    }
    links = null;
    return peer;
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
    inOrder.remove(peer);
    sorted = null;
  }

  /** Returns all peers, sorted by name. */
  List<CommsPeer> all() {
    List<CommsPeer> current = sorted;
    if (current == null) {
      inOrder.sort((a, b) -> a.node.compareTo(b.node));
      current = List.copyOf(inOrder);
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

  /** The link to a peer, or the number of its messages, has changed. */
  void changed() {
    links = null;
  }

  /** Returns all links, sorted by node name. Immutable. */
  List<Link> links() {
    List<Link> current = links;
    if (current == null) {
      List<Link> all = new ArrayList<>();
      for (CommsPeer peer : all()) {
        if (!peer.forgotten) {
          all.add(peer.snapshot());
        }
      }
      current = List.copyOf(all);
      links = current;
    }
    return current;
  }
}
