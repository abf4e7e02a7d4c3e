package dev.starling.core.restricted.leaf;

import dev.starling.core.grant.Grants;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reports that the bases of a leaf grant it different things. Its calls follow one base, so they
 * succeed while another one hides its subscribers, or ignores a subscription.
 */
final class DifferingGrants {
  private static final String SUBJECT = "rights";

  /** Long enough to copy a file to all bases. */
  private static final long LASTING_NANOS = Duration.ofMinutes(1).toNanos();

  private final Problems problems;
  private @Nullable Long sinceNanos;

  DifferingGrants(Problems problems) {
    this.problems = problems;
  }

  /** Compares the last offers of the bases in reach. Call this periodically. */
  void update(Now now, Map<String, Grants> byBase) {
    String text = difference(byBase);
    if (text == null) {
      sinceNanos = null;
      problems.solved(ProblemCause.GRANTS_DIFFER, SUBJECT);
    } else if (sinceNanos == null) {
      sinceNanos = now.nanos();
    } else if (now.nanos() - sinceNanos >= LASTING_NANOS) {
      problems.report(now.epochMillis(), ProblemCause.GRANTS_DIFFER, SUBJECT, text);
    }
  }

  private static @Nullable String difference(Map<String, Grants> byBase) {
    NavigableSet<String> all = new TreeSet<>();
    byBase.values().forEach(grants -> all.addAll(grants.words()));
    for (Map.Entry<String, Grants> base : byBase.entrySet()) {
      NavigableSet<String> lacked = new TreeSet<>(all);
      base.getValue().words().forEach(lacked::remove);
      if (!lacked.isEmpty()) {
        return ("%s lacks the grant %s, which another base gives this leaf, so what needs it"
                + " can be lost; "
                + ProblemCause.GRANTS_DIFFER.advice())
            .formatted(base.getKey(), lacked.first());
      }
    }
    return null;
  }
}
