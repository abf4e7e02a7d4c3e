package dev.starling.erldist.node;

import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import java.util.List;

/**
 * Links between processes, and exit signals with and without a link (erl_dist_protocol, "New Link
 * Protocol"). Must be used on the event loop.
 */
final class ProcessLinks {
  private final NodeContext context;
  private final PeerNodes peers;
  private final ProcessTable processes;
  private final Invoker invoker;
  private long lastUnlinkId;

  ProcessLinks(NodeContext context, PeerNodes peers, ProcessTable processes, Invoker invoker) {
    this.context = context;
    this.peers = peers;
    this.processes = processes;
    this.invoker = invoker;
  }

  // --- operations of local processes

  void start(LocalProcess owner, Pid other) {
    if (!owner.isAlive() || owner.pid().equals(other)) {
      return;
    }
    ProcessLink known = owner.links().get(other);
    if (known != null) {
      if (!known.isActive()) {
        known.activate();
        known.peer().link(owner.pid(), other);
      }
      return;
    }
    PeerNode peer = peers.find(other.node());
    LocalProcess local = processes.find(other);
    if (peer == null) {
      breakLater(owner, other, Atoms.NOCONNECTION);
    } else if (peer == peers.local() && local == null) {
      breakLater(owner, other, Atoms.NOPROC);
    } else if (isFull(peer)) {
      breakLater(owner, other, Atoms.SYSTEM_LIMIT);
    } else {
      add(new ProcessLink(owner, peer, other));
      if (local == null) {
        peer.link(owner.pid(), other);
      } else {
        add(new ProcessLink(local, peer, owner.pid()));
      }
    }
  }

  void stop(LocalProcess owner, Pid other) {
    ProcessLink link = owner.links().get(other);
    if (link != null && link.peer() == peers.local()) {
      remove(link);
      unlinkedWithoutId(owner.pid(), other);
    } else if (link != null && link.isActive()) {
      long id = ++lastUnlinkId;
      link.deactivate(id);
      link.peer().unlinkId(id, owner.pid(), other);
    }
  }

  // --- signals from peers

  void linked(PeerNode peer, Pid from, Pid to) {
    LocalProcess process = processes.find(to);
    if (process == null) {
      peer.exit(to, from, Atoms.NOPROC);
    } else if (process.links().containsKey(from)) {
      // Either the link exists, or an unlink of this node is on its way, which the peer receives
      // after it sent this link.
      return;
    } else if (isFull(peer)) {
      peer.exit(to, from, Atoms.SYSTEM_LIMIT);
    } else {
      add(new ProcessLink(process, peer, from));
    }
  }

  /** Adds the link that a spawn request asked for. The spawn reply reports it to the peer. */
  void linkSpawned(PeerNode peer, Pid parent, LocalProcess process) {
    add(new ProcessLink(process, peer, parent));
  }

  boolean isFull(PeerNode peer) {
    if (peer.links().size() < context.limits().maxRelationsPerConnection()) {
      return false;
    }
    context
        .anomalies()
        .report(
            Anomaly.LIMIT_REACHED,
            () -> "maxRelationsPerConnection reached for links with " + peer.info().node());
    return true;
  }

  void unlinked(PeerNode peer, IntegerTerm id, Pid from, Pid to) {
    peer.unlinkIdAck(id, to, from);
    unlinkedWithoutId(from, to);
  }

  void unlinkedWithoutId(Pid from, Pid to) {
    LocalProcess process = processes.find(to);
    ProcessLink link = process == null ? null : process.links().get(from);
    if (link != null && link.isActive()) {
      remove(link);
    }
  }

  void unlinkAcknowledged(IntegerTerm id, Pid from, Pid to) {
    LocalProcess process = processes.find(to);
    ProcessLink link = process == null ? null : process.links().get(from);
    if (link != null && id.isLong() && link.isAcknowledgedBy(id.small())) {
      remove(link);
    }
  }

  /** Handles a broken link between {@code from} and the local process {@code to}. */
  void exited(Pid from, Pid to, Term reason) {
    LocalProcess process = processes.find(to);
    ProcessLink link = process == null ? null : process.links().get(from);
    if (link == null) {
      return;
    }
    remove(link);
    if (link.isActive()) {
      invoker.exitSignal(link.owner(), from, reason);
    }
  }

  /** Handles an exit signal that {@code from} sent to the local process {@code to}. */
  void exitRequested(Pid from, Pid to, Term reason) {
    LocalProcess process = processes.find(to);
    if (process == null) {
      return;
    }
    if (Atoms.isAtom(reason, Atoms.KILL)) {
      invoker.end(process, Atoms.KILLED);
    } else {
      invoker.exitSignal(process, from, reason);
    }
  }

  // --- ended processes and connections

  void processEnded(LocalProcess process, Term reason) {
    for (ProcessLink link : List.copyOf(process.links().values())) {
      remove(link);
      if (link.isActive()) {
        link.peer().exit(process.pid(), link.other(), reason);
      }
    }
  }

  void peerDown(PeerNode peer) {
    for (ProcessLink link : List.copyOf(peer.links())) {
      remove(link);
      if (link.isActive()) {
        invoker.exitSignal(link.owner(), link.other(), Atoms.NOCONNECTION);
      }
    }
  }

  private void add(ProcessLink link) {
    link.owner().links().put(link.other(), link);
    link.peer().links().add(link);
  }

  private void remove(ProcessLink link) {
    link.owner().links().remove(link.other());
    link.peer().links().remove(link);
  }

  private void breakLater(LocalProcess owner, Pid other, Term reason) {
    context.loop().execute(() -> invoker.exitSignal(owner, other, reason));
  }
}
