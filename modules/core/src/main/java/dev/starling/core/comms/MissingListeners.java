package dev.starling.core.comms;

import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Reports the BEAM nodes whose critical messages wait for a process to take them. */
final class MissingListeners {
  private static final String TEXT =
      "critical or stored messages for this BEAM node wait, because no process"
          + " there is registered as swarm_comms; "
          + ProblemCause.LISTENER_MISSING.advice();

  private final Problems problems;
  private final Set<CommsPeer> reported = new LinkedHashSet<>();

  MissingListeners(Problems problems) {
    this.problems = problems;
  }

  void update(Now now, CommsPeer peer) {
    if (peer.plain.lacksListener()) {
      reported.add(peer);
      problems.report(now.epochMillis(), ProblemCause.LISTENER_MISSING, peer.node, TEXT);
    } else if (reported.remove(peer)) {
      problems.solved(ProblemCause.LISTENER_MISSING, peer.node);
    }
  }

  /** Ends the problems of nodes for which nothing waits any more. */
  void advance(Now now) {
    if (!reported.isEmpty()) {
      List.copyOf(reported).forEach(peer -> update(now, peer));
    }
  }
}
