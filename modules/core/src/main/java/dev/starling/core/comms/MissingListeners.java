package dev.starling.core.comms;

import dev.starling.core.api.Problem;
import dev.starling.core.port.Now;
import dev.starling.core.problem.Problems;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Reports the BEAM nodes whose critical messages wait for a process to take them. */
final class MissingListeners {
  private static final Problems.Cause MISSING =
      new Problems.Cause(Problem.Kind.PEER, "listener-missing");
  private static final String TEXT =
      "critical or stored messages for this BEAM node wait, because no process there is registered as swarm_comms; start that process";

  private final Problems problems;
  private final Set<CommsPeer> reported = new LinkedHashSet<>();

  MissingListeners(Problems problems) {
    this.problems = problems;
  }

  void update(Now now, CommsPeer peer) {
    if (peer.plain.lacksListener()) {
      reported.add(peer);
      problems.report(now.epochMillis(), MISSING, peer.node, TEXT);
    } else if (reported.remove(peer)) {
      problems.solved(MISSING, peer.node);
    }
  }

  /** Ends the problems of nodes for which nothing waits any more. */
  void advance(Now now) {
    if (!reported.isEmpty()) {
      List.copyOf(reported).forEach(peer -> update(now, peer));
    }
  }
}
