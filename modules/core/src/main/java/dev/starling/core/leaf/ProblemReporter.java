package dev.starling.core.leaf;

import dev.starling.core.api.Problem;
import dev.starling.core.message.Message;
import dev.starling.core.message.ProblemMessage;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.Timed;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells the connected bases of a leaf of its problems, when they differ from what a base was told
 * on its connection. See {@code docs/internals/protocols/leaves.md}.
 */
public final class ProblemReporter implements PeerListener, Timed {
  private static final long MIN_GAP_NANOS = Duration.ofSeconds(1).toNanos();

  /** After a burst, a problem that comes and goes costs one report in this time. */
  private static final long MEAN_GAP_NANOS = Duration.ofSeconds(30).toNanos();

  private static final long BURST_NANOS = 10 * MEAN_GAP_NANOS;

  /** A figure in a text, such as a waiting time, can change all the time. */
  private static final long REWORDING_NANOS = Duration.ofMinutes(5).toNanos();

  private static final long LONGEST_REWORDING_NANOS = 8 * REWORDING_NANOS;

  /** The problems of an outage end soon after a connection begins, and are not worth a report. */
  static final long SETTLING_NANOS = Duration.ofSeconds(5).toNanos();

  /** The same while the leaf knows no leader, as when a whole fleet joins on a narrow radio. */
  private static final long JOINING_NANOS = Duration.ofMinutes(2).toNanos();

  private static final Set<String> OUTAGE_CODES =
      Set.of("quorum", "peer", "candidate", "discovery");

  /**
   * All leaves have these at once. Reports of the first would crowd the channel further, and the
   * second follows each correct change of the authority.
   */
  private static final Set<String> UNREPORTED_CODES =
      Set.of(ProblemCause.CHANNEL_CROWDED.code(), ProblemCause.AUTHORITY_WITHDRAWN.code());

  /** What a base knows, and when it may be told more. */
  private static final class Base {
    final long greetedNanos;
    long rewordingNanos = REWORDING_NANOS;
    List<Problem> told = List.of();
    long toldNanos;
    long allowedNanos;

    Base(Now now) {
      greetedNanos = now.nanos();
      toldNanos = now.nanos() - BURST_NANOS;
      allowedNanos = toldNanos;
    }

    long untilDueNanos(Now now, List<Problem> current) {
      if (current.equals(told)) {
        return Long.MAX_VALUE;
      }
      boolean isJoining = current.stream().anyMatch(each -> each.kind() == Problem.Kind.QUORUM);
      long settledNanos = greetedNanos + (isJoining ? JOINING_NANOS : SETTLING_NANOS);
      if (told.isEmpty()
          && settledNanos - now.nanos() > 0
          && current.stream().map(Problem::code).allMatch(OUTAGE_CODES::contains)) {
        return settledNanos - now.nanos();
      }
      long gap = keys(current).equals(keys(told)) ? rewordingNanos : MIN_GAP_NANOS;
      return Math.max(toldNanos + gap - now.nanos(), allowedNanos - now.nanos());
    }

    void noteTold(Now now, List<Problem> current) {
      rewordingNanos =
          keys(current).equals(keys(told))
              ? Math.min(2 * rewordingNanos, LONGEST_REWORDING_NANOS)
              : REWORDING_NANOS;
      told = current;
      toldNanos = now.nanos();
      allowedNanos = toldNanos + Math.max(allowedNanos - toldNanos, -BURST_NANOS) + MEAN_GAP_NANOS;
    }
  }

  private final Problems problems;
  private final BiConsumer<String, Message> links;
  private final Map<String, Base> bases = new TreeMap<>();

  /** When each problem began, by a clock that nobody sets. */
  private final Map<String, Long> beganNanos = new HashMap<>();

  /** The list for which the next report is planned; null if it must be planned again. */
  private @Nullable List<Problem> planned = List.of();

  private boolean waits;
  private long dueNanos;

  public ProblemReporter(Problems problems, BiConsumer<String, Message> links) {
    this.problems = problems;
    this.links = links;
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    if (greeting.isFirst() && greeting.hello().leaf() == null) {
      bases.put(greeting.node(), new Base(now));
      if (!problems.all().isEmpty()) {
        planned = null;
      }
    }
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    bases.remove(node);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Each change replaces the list.
  public long untilNextNanos(Now now) {
    return problems.all() != planned ? 0 : waits ? dueNanos - now.nanos() : Long.MAX_VALUE;
  }

  @Override
  public void advance(Now now) {
    if (untilNextNanos(now) > 0) {
      return;
    }
    planned = problems.all();
    List<Problem> current = planned.stream().filter(ProblemReporter::isReported).toList();
    beganNanos.keySet().retainAll(keys(current));
    current.forEach(each -> beganNanos.putIfAbsent(key(each), now.elapsedNanos()));
    long next = Long.MAX_VALUE;
    for (Map.Entry<String, Base> base : bases.entrySet()) {
      long until = base.getValue().untilDueNanos(now, current);
      if (until <= 0) {
        base.getValue().noteTold(now, current);
        links.accept(base.getKey(), report(now, current));
      } else {
        next = Math.min(next, until);
      }
    }
    waits = next != Long.MAX_VALUE;
    dueNanos = now.nanos() + (waits ? next : 0);
  }

  private static boolean isReported(Problem problem) {
    return !UNREPORTED_CODES.contains(problem.code());
  }

  /** One problem of each code comes first, so that many of one cause hide no other. */
  private ProblemMessage report(Now now, List<Problem> current) {
    Set<String> codes = new HashSet<>();
    List<Problem> ordered = new ArrayList<>();
    for (Problem each : current) {
      ordered.add(codes.add(each.code()) ? codes.size() - 1 : ordered.size(), each);
    }
    List<ProblemMessage.Entry> entries =
        ordered.stream().limit(ProblemMessage.MAX_ENTRIES).map(each -> entry(now, each)).toList();
    return new ProblemMessage(
        entries, Math.min(current.size() - entries.size(), ProblemMessage.MAX_MORE));
  }

  private ProblemMessage.Entry entry(Now now, Problem problem) {
    long ageNanos = now.elapsedNanos() - Objects.requireNonNull(beganNanos.get(key(problem)));
    String code = ProblemMessage.Entry.suffixOf(problem);
    return new ProblemMessage.Entry(
        Math.max(0, Math.min(ageNanos / 1_000_000, ProblemMessage.MAX_AGE_MILLIS)),
        problem.kind(),
        PlainLine.of(problem.about(), ProblemMessage.MAX_SUBJECT_BYTES - code.length()) + code,
        PlainLine.of(problem.text(), ProblemMessage.MAX_TEXT_BYTES));
  }

  private static Set<String> keys(List<Problem> all) {
    return all.stream().map(ProblemReporter::key).collect(Collectors.toSet());
  }

  private static String key(Problem problem) {
    return problem.kind() + " " + problem.code() + " " + problem.about();
  }
}
