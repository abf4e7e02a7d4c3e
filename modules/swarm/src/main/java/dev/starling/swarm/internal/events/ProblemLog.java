package dev.starling.swarm.internal.events;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Problem.Kind;
import dev.starling.erldist.callback.BackgroundLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;

/** Logs a problem once when it begins and once when it ends. */
public final class ProblemLog {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.problems");

  /** These are also reported as events. Logging them here would duplicate the event log. */
  private static final Set<Kind> HAVE_EVENTS = Set.of(Kind.DISCOVERY, Kind.PEER, Kind.CANDIDATE);

  private ProblemLog() {}

  public static void log(List<Problem> before, List<Problem> now) {
    for (Problem problem : now) {
      if (!contains(before, problem)) {
        write(problem, Level.WARNING, "{0}: {1}", problem.subject(), problem.text());
      }
    }
    for (Problem problem : before) {
      if (!contains(now, problem)) {
        write(problem, Level.INFO, "{0}: solved, was: {1}", problem.subject(), problem.text());
      }
    }
  }

  private static boolean contains(List<Problem> problems, Problem wanted) {
    return problems.stream()
        .anyMatch(
            problem ->
                problem.kind() == wanted.kind() && problem.subject().equals(wanted.subject()));
  }

  private static void write(Problem problem, Level level, String format, Object... arguments) {
    LOG.log(HAVE_EVENTS.contains(problem.kind()) ? Level.DEBUG : level, format, arguments);
  }
}
