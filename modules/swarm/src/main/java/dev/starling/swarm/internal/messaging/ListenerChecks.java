package dev.starling.swarm.internal.messaging;

import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.ProcessHandler;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.ObjLongConsumer;

/**
 * Finds out whether BEAM nodes have a process {@code swarm_comms}. A node answers a monitor of an
 * unused name with {@code noproc} as it reads it, so no code has to run there. Used on the event
 * loop.
 */
final class ListenerChecks implements ProcessHandler {
  private static final Atom NOPROC = Atom.of("noproc");

  private final LocalProcess process;
  private final ObjLongConsumer<String> failed;
  private final Map<Reference, Check> open = new HashMap<>();

  /** The monitors that no answered ping has followed, by node and the oldest first. */
  private final Map<String, Queue<Check>> byNode = new HashMap<>();

  private long started;

  private record Check(String node, long number, long position, Reference monitor) {}

  ListenerChecks(ErlNode node, ObjLongConsumer<String> failed) {
    this.failed = failed;
    this.process = node.spawn(this).permanent();
  }

  void start(String node, long number) {
    Reference monitor = process.monitor(ErlTransport.COMMS, node);
    Check check = new Check(node, number, ++started, monitor);
    open.put(monitor, check);
    byNode.computeIfAbsent(node, none -> new ArrayDeque<>()).add(check);
  }

  /** Returns a position behind all checks so far. */
  long position() {
    return started;
  }

  /** Ends the checks of a node up to a position, since they can no longer fail. */
  void end(String node, long position) {
    Queue<Check> checks = byNode.get(node);
    while (checks != null && !checks.isEmpty() && checks.element().position() <= position) {
      Reference monitor = checks.remove().monitor();
      if (open.remove(monitor) != null) {
        process.demonitor(monitor);
      }
      if (checks.isEmpty()) {
        byNode.remove(node);
      }
    }
  }

  /** A process that has ended later got the message, which may even be what has crashed it. */
  @Override
  public void down(LocalProcess self, Reference monitor, Term object, Term reason) {
    Check check = open.remove(monitor);
    if (check != null && reason.equals(NOPROC)) {
      failed.accept(check.node(), check.number());
    }
  }

  @Override
  public void message(LocalProcess self, Term message) {}
}
