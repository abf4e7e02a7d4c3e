package dev.starling.core.outbox;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.PeerKind;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Reports the messages of a leaf that wait for one base while another one works. Behind a load
 * balancer, the leaf would otherwise look healthy, although a base may never return under its name.
 * On any node, it does the same for a pattern that no reachable node matches.
 */
final class AbsentBases {

  private static final String ABSENT_TEXT =
      "stored messages wait for %s, which is absent, while the base %s works; no"
          + " other node takes them, so "
          + ProblemCause.OUTBOX_BASE_ABSENT.advice()
          + OutboxProblems.CANCEL_LAST;
  private static final String NO_MATCH_TEXT =
      "stored messages wait for %s, but no node in reach, such as %s, can take"
          + " them; leaves and BEAM nodes match no pattern, so "
          + ProblemCause.OUTBOX_NO_MATCH.advice()
          + OutboxProblems.CANCEL_LAST;

  /** Long enough for a restart. */
  private static final long LASTING_NANOS = 30_000_000_000L;

  private final String self;
  private final PeerView peers;
  private final MembershipView members;
  private final Problems problems;
  private final Map<String, Long> sinceNanos = new HashMap<>();

  AbsentBases(String self, PeerView peers, MembershipView members, Problems problems) {
    this.self = self;
    this.peers = peers;
    this.members = members;
    this.problems = problems;
  }

  void update(Now now, Destination sender) {
    String to = sender.to;
    boolean pattern = sender.backlog.forPattern;
    boolean waits =
        (pattern || (peers.isLeaf() && !peers.isLeaf(to) && !to.equals(self)))
            && sender.waitsForPath();
    ProblemCause cause = pattern ? ProblemCause.OUTBOX_NO_MATCH : ProblemCause.OUTBOX_BASE_ABSENT;
    Optional<String> other = waits ? workingBase(now, to) : Optional.empty();
    if (other.isEmpty()) {
      if (sinceNanos.remove(to) != null) {
        problems.solved(cause, to);
      }
    } else if (now.nanos() - sinceNanos.computeIfAbsent(to, first -> now.nanos())
        >= LASTING_NANOS) {
      problems.report(
          now.epochMillis(),
          cause,
          to,
          (pattern ? NO_MATCH_TEXT : ABSENT_TEXT).formatted(to, other.get()));
    }
  }

  private Optional<String> workingBase(Now now, String absent) {
    return members.snapshot(now).stream()
        .filter(member -> member.kind() == PeerKind.STARLING)
        .map(NodeHealth::node)
        .filter(node -> members.isReachable(node) && !node.equals(absent))
        .findFirst();
  }
}
