package dev.starling.erldist.node;

import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.term.Atom;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The connected nodes, and this node itself, which is reached through a {@link LocalConnection}.
 * Modified on the event loop only; other threads may read.
 */
final class PeerNodes {
  private final NodeContext context;
  private final PeerNode local;
  private final IdentityHashMap<Connection, PeerNode> byConnection = new IdentityHashMap<>();

  private final Map<String, PeerNode> byName = new ConcurrentHashMap<>();

  /** The remote nodes, in connection order. */
  private final List<PeerNode> others = new CopyOnWriteArrayList<>();

  PeerNodes(NodeContext context, PeerNode local) {
    this.context = context;
    this.local = local;
    byName.put(context.name().name(), local);
    byConnection.put(local.connection(), local);
  }

  /** Returns the node with this name if it is connected or this node itself. Thread-safe. */
  @Nullable PeerNode find(String node) {
    return byName.get(node);
  }

  @Nullable PeerNode find(Atom node) {
    return byName.get(node.name());
  }

  @Nullable PeerNode find(Connection connection) {
    return byConnection.get(connection);
  }

  /** Returns all nodes except this one. */
  List<PeerNode> others() {
    return List.copyOf(others);
  }

  /** Returns all connected nodes and this node itself. Thread-safe. */
  Collection<PeerNode> all() {
    return byName.values();
  }

  PeerNode local() {
    return local;
  }

  /** Returns all nodes except this one, in the order in which they connected. Thread-safe. */
  List<PeerInfo> infos() {
    return others.stream().map(PeerNode::info).toList();
  }

  PeerNode add(Connection connection) {
    PeerNode peer = new PeerNode(connection.peer(), connection, context);
    byConnection.put(connection, peer);
    PeerNode replaced = byName.put(peer.info().node(), peer);
    if (replaced != null) {
      others.remove(replaced);
    }
    others.add(peer);
    return peer;
  }

  @Nullable PeerNode remove(Connection connection) {
    PeerNode peer = byConnection.remove(connection);
    if (peer != null && byName.remove(peer.info().node(), peer)) {
      others.remove(peer);
    }
    return peer;
  }
}
