package dev.starling.core.session;

import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;

/**
 * The name of the swarm that this node belongs to. Nodes with different names never become members
 * of each other, even if they have the same cookie. A node without a name takes the first one that
 * it meets, so that it cannot join two swarms together.
 */
public final class SwarmName {
  private final Problems problems;
  private String name;

  /** Starts with the configured name, which may be empty. */
  public SwarmName(String configured, Problems problems) {
    this.name = configured;
    this.problems = problems;
  }

  String get() {
    return name;
  }

  /** Takes the name of a peer if this node has none, and returns whether it did. */
  boolean adopt(String theirs) {
    boolean adopts = name.isEmpty() && !theirs.isEmpty();
    name = adopts ? theirs : name;
    return adopts;
  }

  /** Returns whether a peer belongs to another swarm, and reports that. */
  boolean refuses(Now now, String node, String theirs) {
    if (theirs.isEmpty() || name.isEmpty() || theirs.equals(name)) {
      problems.solved(ProblemCause.SWARM, node);
      return false;
    }
    problems.occurred(
        now,
        ProblemCause.SWARM,
        node,
        1,
        ("it belongs to the swarm \"%s\" and this node to \"%s\", so they stay apart; "
                + ProblemCause.SWARM.advice())
            .formatted(theirs, name));
    return true;
  }
}
