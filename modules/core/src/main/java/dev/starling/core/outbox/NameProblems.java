package dev.starling.core.outbox;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reports messages that wait for an unknown node whose name is nearly that of a member. */
final class NameProblems {
  private static final long PAUSE_PER_MEMBER_NANOS = 10_000_000;

  private final String self;
  private final MembershipView members;
  private final Problems problems;
  private final Set<String> reported = new HashSet<>();

  /** What {@link #names} has answered for the unknown receivers with pending messages. */
  private final Map<String, Optional<String>> answers = new HashMap<>();

  private List<String> known = List.of();
  private @Nullable SimilarNames names;
  private long refreshedNanos;

  NameProblems(String self, MembershipView members, Problems problems) {
    this.self = self;
    this.members = members;
    this.problems = problems;
  }

  void update(Now now, Sender sender) {
    String to = sender.to;
    if (sender.isDispensable()
        || sender.wasReachable()
        || to.equals(self)
        || members.isMember(to)) {
      answers.remove(to);
      solved(to);
      return;
    }
    Optional<String> meant = answers.computeIfAbsent(to, names(now)::meantBy);
    if (meant.isEmpty()) {
      solved(to);
    } else if (reported.size() < OutboxProblems.MAX_NAMED || reported.contains(to)) {
      reported.add(to);
      String text =
          ("stored messages wait for " + to + ", which is not known, but " + meant.get() + " is; ")
              + ProblemCause.OUTBOX_NAME.advice()
              + OutboxProblems.CANCEL_LAST;
      problems.report(now.epochMillis(), ProblemCause.OUTBOX_NAME, to, text);
    }
  }

  private void solved(String to) {
    if (reported.remove(to)) {
      problems.solved(ProblemCause.OUTBOX_NAME, to);
    }
  }

  /** The members of a large swarm are read less often, since that takes longer. */
  private SimilarNames names(Now now) {
    if (names == null || now.nanos() - refreshedNanos >= known.size() * PAUSE_PER_MEMBER_NANOS) {
      refreshedNanos = now.nanos();
      List<String> present = members.snapshot(now).stream().map(NodeHealth::node).toList();
      if (names == null || !present.equals(known)) {
        known = present;
        names = new SimilarNames(self, present);
        answers.clear();
      }
    }
    return names;
  }
}
