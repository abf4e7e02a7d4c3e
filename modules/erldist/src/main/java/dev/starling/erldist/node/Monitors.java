package dev.starling.erldist.node;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Monitors of local processes by remote ones and vice versa. Must be used on the event loop. */
final class Monitors {
  private final NodeContext context;
  private final PeerNodes peers;
  private final ProcessTable processes;
  private final Invoker invoker;

  /** The node of each monitor that a local process has. */
  private final Map<Reference, String> nodes = new ConcurrentHashMap<>();

  Monitors(NodeContext context, PeerNodes peers, ProcessTable processes, Invoker invoker) {
    this.context = context;
    this.peers = peers;
    this.processes = processes;
    this.invoker = invoker;
  }

  /** Remembers the node of a new monitor, for {@link #nodeOf}. Thread-safe. */
  void remember(Reference monitor, String node) {
    nodes.put(monitor, node);
  }

  /** Returns the node that a monitor was sent to; this node if it has ended. Thread-safe. */
  String nodeOf(Reference monitor) {
    return nodes.getOrDefault(monitor, context.name().name());
  }

  // --- monitors of local processes

  /** Handles a monitor request of a peer. {@code target} is a pid or a registered name. */
  void watch(PeerNode peer, Pid watcher, Term target, Reference reference) {
    LocalProcess watched = find(target);
    if (watched == null) {
      peer.monitorExit(null, target, watcher, reference, Atoms.NOPROC);
    } else if (isFull(peer)) {
      peer.monitorExit(null, target, watcher, reference, Atoms.SYSTEM_LIMIT);
    } else {
      addWatch(new PeerMonitor(peer, watcher, target, reference, watched));
    }
  }

  /** Returns whether the peer has reached its limit for monitors of local processes. */
  boolean isFull(PeerNode peer) {
    if (peer.watches().size() < context.limits().maxRelationsPerConnection()) {
      return false;
    }
    noteLimit(peer);
    return true;
  }

  void addWatch(PeerMonitor watch) {
    watch.peer().watches().put(watch.reference(), watch);
    watch.watched().watches().put(watch.reference(), watch);
  }

  void unwatch(PeerNode peer, Reference reference) {
    PeerMonitor watch = peer.watches().remove(reference);
    if (watch != null) {
      watch.watched().watches().remove(reference);
    }
  }

  // --- monitors of local processes on others

  void start(LocalProcess owner, Reference reference, Pid target) {
    start(owner, reference, target, target, target.node());
  }

  void start(LocalProcess owner, Reference reference, Atom target, Atom node) {
    start(owner, reference, target, TupleTerm.of(target, node), node);
  }

  private void start(LocalProcess owner, Reference reference, Term target, Term object, Atom node) {
    if (!owner.isAlive()) {
      nodes.remove(reference);
      return;
    }
    PeerNode peer = peers.find(node);
    if (peer == null) {
      downLater(owner, reference, object, Atoms.NOCONNECTION);
    } else if (peer.monitors().size() >= context.limits().maxRelationsPerConnection()) {
      noteLimit(peer);
      downLater(owner, reference, object, Atoms.SYSTEM_LIMIT);
    } else {
      HeldMonitor monitor = new HeldMonitor(owner, peer, target, object, reference);
      peer.monitors().put(reference, monitor);
      owner.monitors().put(reference, monitor);
      if (peer == peers.local()) {
        watch(peer, owner.pid(), target, reference);
      } else {
        peer.monitor(owner.pid(), target, reference);
      }
    }
  }

  void stop(LocalProcess owner, Reference reference) {
    nodes.remove(reference);
    HeldMonitor monitor = owner.monitors().remove(reference);
    if (monitor == null) {
      return;
    }
    PeerNode peer = monitor.peer();
    peer.monitors().remove(reference);
    if (peer == peers.local()) {
      unwatch(peer, reference);
    } else {
      peer.demonitor(owner.pid(), monitor.target(), reference);
    }
  }

  /**
   * Handles the end of a monitored process. Returns false if {@code reference} belongs to no
   * monitor.
   */
  boolean down(PeerNode peer, Reference reference, Term reason) {
    HeldMonitor monitor = peer.monitors().remove(reference);
    if (monitor == null) {
      return false;
    }
    fire(monitor, reason);
    return true;
  }

  // --- ended processes and connections

  void processEnded(LocalProcess process, Term reason) {
    for (PeerMonitor watch : List.copyOf(process.watches().values())) {
      watch.peer().watches().remove(watch.reference());
      watch
          .peer()
          .monitorExit(process.pid(), watch.target(), watch.watcher(), watch.reference(), reason);
    }
    process.watches().clear();
    for (HeldMonitor monitor : List.copyOf(process.monitors().values())) {
      stop(process, monitor.reference());
    }
  }

  void peerDown(PeerNode peer) {
    for (PeerMonitor watch : peer.watches().values()) {
      watch.watched().watches().remove(watch.reference());
    }
    peer.watches().clear();
    List<HeldMonitor> broken = List.copyOf(peer.monitors().values());
    peer.monitors().clear();
    for (HeldMonitor monitor : broken) {
      fire(monitor, Atoms.NOCONNECTION);
    }
  }

  private void fire(HeldMonitor monitor, Term reason) {
    nodes.remove(monitor.reference());
    if (monitor.owner().monitors().remove(monitor.reference()) != null) {
      invoker.down(monitor.owner(), monitor.reference(), monitor.object(), reason);
    }
  }

  /** Runs later, so that the caller knows the reference first. */
  private void downLater(LocalProcess owner, Reference reference, Term object, Term reason) {
    nodes.remove(reference);
    context.loop().execute(() -> invoker.down(owner, reference, object, reason));
  }

  private @Nullable LocalProcess find(Term target) {
    if (target instanceof Pid pid) {
      return processes.find(pid);
    }
    return target instanceof Atom name ? processes.find(name) : null;
  }

  private void noteLimit(PeerNode peer) {
    context
        .anomalies()
        .report(
            Anomaly.LIMIT_REACHED,
            () -> "maxRelationsPerConnection reached for monitors with " + peer.info().node());
  }
}
