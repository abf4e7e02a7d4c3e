package dev.starling.core.session;

import dev.starling.core.api.PeerKind;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.port.Ending;
import dev.starling.core.port.Now;

/**
 * Forgets a member that an operator has given up. Each node has its own list of members, so one
 * that forgets tells its neighbors. That ends, because a node forgets a member only once.
 */
final class Forgetting {
  private final Sessions sessions;
  private final NodeMonitor monitor;
  private final ProtocolList protocols;
  private final LinkScheduler links;

  Forgetting(Sessions sessions, NodeMonitor monitor, ProtocolList protocols, LinkScheduler links) {
    this.sessions = sessions;
    this.monitor = monitor;
    this.protocols = protocols;
    this.links = links;
  }

  /**
   * Forgets a member at the request of an operator. The neighbors are told even if this node does
   * not know it, as when it has replaced that member.
   *
   * @throws IllegalStateException if the member is not down
   */
  void forget(Now now, String node) {
    if (!forgetIfDown(now, node) && monitor.members().isMember(node)) {
      throw new IllegalStateException(node + " is not down; stop it, or wait for down-after");
    }
    tellNeighbors(node);
  }

  /** A neighbor has forgotten a member. */
  void handleForgotten(Now now, String node) {
    if (forgetIfDown(now, node)) {
      tellNeighbors(node);
    }
  }

  private boolean forgetIfDown(Now now, String node) {
    if (sessions.isConnected(node) || !monitor.forgetDown(now, node)) {
      return false;
    }
    protocols.handleEnded(now, node, Ending.LEFT);
    return true;
  }

  private void tellNeighbors(String node) {
    for (Session session : sessions.isOrdinary(node) ? sessions.all() : sessions.unrestricted()) {
      if (session.kind == PeerKind.STARLING) {
        links.send(session.node(), new SessionMessage.Forget(node));
      }
    }
  }
}
