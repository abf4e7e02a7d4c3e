package dev.starling.core.leaf;

import dev.starling.core.message.RosterEntry;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Ignores what other bases say of the leaves that the rights of this node refuse, so that no route
 * leads to them. Reports a base that keeps serving one, since it then still reads and writes.
 */
final class SuspendedLeaves {

  /** Bases read the same file up to 15 s apart. */
  private static final long GRACE_NANOS = 30_000_000_000L;

  private final PeerView peers;
  private final Visits visits;
  private final Problems problems;

  /** Since when another base has served each of them, without an interruption. */
  private final Map<String, Long> servedNanos = new HashMap<>();

  private boolean hasIgnored;

  SuspendedLeaves(PeerView peers, Visits visits, Problems problems) {
    this.peers = peers;
    this.visits = visits;
    this.problems = problems;
  }

  /** Returns whether an edit of the rights may have changed which entries are ignored. */
  boolean mayHaveChanged() {
    return hasIgnored || peers.suspendsAny();
  }

  /** Takes the reports about suspended nodes out of all reports about the visited ones. */
  void removeFrom(Now now, List<String> visited, List<Report> reports) {
    if (!mayHaveChanged()) {
      return;
    }
    Map<String, String> bases = new HashMap<>();
    for (var each = reports.iterator(); each.hasNext(); ) {
      RosterEntry entry = each.next().entry();
      if (entry.state() != RosterEntry.State.GONE && peers.isSuspended(entry.node())) {
        each.remove();
        hasIgnored = true;
        if (entry.state() == RosterEntry.State.HEALTHY && !peers.isLeaf()) {
          bases.putIfAbsent(entry.node(), entry.base());
        }
      }
    }
    for (String node : visited) {
      String base = bases.get(node);
      if (base != null) {
        handleServed(now, node, base);
      } else if (servedNanos.remove(node) != null) {
        problems.solved(ProblemCause.SERVED_ELSEWHERE, node);
      }
    }
  }

  private void handleServed(Now now, String node, String base) {
    long sinceNanos =
        Objects.requireNonNullElse(servedNanos.putIfAbsent(node, now.nanos()), now.nanos());
    long leftNanos = sinceNanos + GRACE_NANOS - now.nanos();
    // Also afterwards, because the list of problems may have had no room.
    visits.addLater(now, node, leftNanos > 0 ? leftNanos : GRACE_NANOS);
    if (leftNanos <= 0) {
      String text =
          ("the rights of this node refuse it, but " + base + " still serves it")
              + ", so it can read and write shared data; "
              + ProblemCause.SERVED_ELSEWHERE.advice();
      problems.report(now.epochMillis(), ProblemCause.SERVED_ELSEWHERE, node, text);
    }
  }
}
