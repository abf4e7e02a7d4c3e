package dev.starling.swarm.internal.security;

import dev.starling.core.api.Problem;
import dev.starling.core.problem.Problems;
import dev.starling.erldist.callback.BackgroundLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells of restricted leaves whose certificate is valid for every name on its host. Each of them
 * can start as another vehicle, and gets the grants of that one. They stay admitted, since a fleet
 * that runs with such certificates could not be reached to renew them.
 */
final class UnboundLeaves {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");
  private static final Problems.Cause CAUSE =
      new Problems.Cause(Problem.Kind.RIGHTS, "certificate-binds-no-name");
  private static final String SUBJECT = "restricted leaves";
  private static final int MAX_NAMED = 5;
  private static final long WARNING_GAP_MILLIS = 3_600_000;

  private final boolean strict;
  private @Nullable Long warnedMillis;

  UnboundLeaves(boolean strict) {
    this.strict = strict;
  }

  /** Shows one problem for all these leaves, or warns once an hour. */
  void show(Problems problems, long nowMillis, SortedSet<String> leaves) {
    if (leaves.isEmpty()) {
      problems.solved(CAUSE, SUBJECT);
      warnedMillis = null;
    } else if (strict) {
      problems.report(nowMillis, CAUSE, SUBJECT, describe(leaves));
    } else if (warnedMillis == null || Math.abs(nowMillis - warnedMillis) >= WARNING_GAP_MILLIS) {
      warnedMillis = nowMillis;
      LOG.log(Level.WARNING, describe(leaves));
    }
  }

  private static String describe(SortedSet<String> leaves) {
    String first = leaves.first();
    return "a certificate that is valid for every name on its host lets a restricted leaf start as"
        + " another one, and is used by "
        + leaves.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
        + (leaves.size() > MAX_NAMED ? " and " + (leaves.size() - MAX_NAMED) + " more" : "")
        + "; give each its own, with the whole node name as the common name, such as CN="
        + first
        + ", and revoke the old ones";
  }
}
