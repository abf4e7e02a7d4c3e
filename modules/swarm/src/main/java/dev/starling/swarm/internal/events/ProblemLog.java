package dev.starling.swarm.internal.events;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Problem.Kind;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.internal.HostPort;
import dev.starling.erldist.internal.Throttle;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Logs a problem once when it begins and once when it ends. An address of bases has no events, so
 * each new reason for its failure is logged, too.
 */
public final class ProblemLog {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.problems");

  /** For problems that are also events, so that a program that logs events can silence it. */
  private static final Logger REACHING = BackgroundLogger.of("dev.starling.problems.reaching");

  private static final Set<Kind> HAVE_EVENTS = Set.of(Kind.DISCOVERY, Kind.PEER, Kind.CANDIDATE);

  private static final int MAX_REASONS = 8;

  /** What has been logged of each address that fails. */
  private final Map<String, Set<String>> reasons = new HashMap<>();

  /** Anybody on the network can announce nodes that do not exist. */
  private final Throttle candidates;

  private final String self;

  public ProblemLog(String self, LongSupplier nanoClock) {
    this.self = self;
    candidates = new Throttle(50, Duration.ofSeconds(10), nanoClock);
  }

  /** Logs the difference between two lists of problems. */
  public void log(List<Problem> before, List<Problem> now) {
    for (Problem problem : now) {
      if (isOfAddress(problem) ? takeReason(problem) : !contains(before, problem)) {
        write(problem, Level.WARNING, "{0}: {1}: {2}");
      }
    }
    for (Problem problem : before) {
      if (!contains(now, problem)) {
        reasons.remove(problem.subject());
        write(problem, Level.INFO, "{0}: {1}: solved, was: {2}");
      }
    }
  }

  /** Logs something that is no problem, but may explain one. */
  public void notice(String text) {
    LOG.log(Level.WARNING, "{0}: {1}", self, text);
  }

  private static boolean isOfAddress(Problem problem) {
    return problem.code().equals(Kind.PEER.code())
        && problem.subject().contains(":")
        && HostPort.isAddress(problem.subject());
  }

  private boolean takeReason(Problem problem) {
    Set<String> logged = reasons.computeIfAbsent(problem.subject(), any -> new HashSet<>());
    return logged.size() < MAX_REASONS && logged.add(problem.text());
  }

  private static boolean contains(List<Problem> problems, Problem wanted) {
    return problems.stream()
        .anyMatch(problem ->
            problem.kind() == wanted.kind()
                && problem.code().equals(wanted.code())
                && problem.about().equals(wanted.about()));
  }

  private void write(Problem problem, Level level, String format) {
    boolean isFlood = problem.kind() == Kind.CANDIDATE && !candidates.take();
    // A cause with a code of its own only borrows the kind, and has no event.
    boolean hasEvent =
        HAVE_EVENTS.contains(problem.kind()) && problem.code().equals(problem.kind().code());
    Logger logger = hasEvent && !isOfAddress(problem) ? REACHING : LOG;
    logger.log(isFlood ? Level.DEBUG : level, format, self, problem.subject(), problem.text());
  }
}
