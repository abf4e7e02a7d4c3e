package dev.starling.core.problem;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Problem.Kind;
import dev.starling.core.port.Now;
import dev.starling.core.port.Timed;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The lasting problems of a node. A component that detects a problem calls {@link #report}, and
 * {@link #solved} once the problem is gone. Repeated calls are cheap. The node logs the begin and
 * the end of each problem, and shows current ones in {@code Swarm.problems()}, {@code GET
 * /api/v1/node}, {@code starling nodes}, the dashboard and {@code /metrics}.
 *
 * <p>Some failures have no end that a component could detect, such as a refused message or a
 * restart. Report each of them with {@link #occurred}. Such a problem ends when it has not occurred
 * again for {@link #QUIET}.
 *
 * <p>{@link ProblemCause} lists all that can be reported. The problems of different codes begin and
 * end independently, also if they have the same kind and subject.
 *
 * <p>Not thread-safe: like the rest of the core, it belongs to the event loop. Other threads report
 * through an input: {@code loop.input((core, now) -> core.problems().report(now.epochMillis(),
 * cause, subject, text))}.
 *
 * <p>Holds at most {@value #MAX_OF_A_KIND} problems of each kind and code. Further ones are ignored
 * until there is room.
 */
public final class Problems implements Timed {
  static final int MAX_OF_A_KIND = 64;

  /** How long a problem reported by {@link #occurred} remains after its last occurrence. */
  static final Duration QUIET = Duration.ofMinutes(2);

  /** Maximum number of subjects with recent occurrences. */
  private static final int MAX_OCCURRENCES = 1_024;

  private record Key(Kind kind, String code, String about) implements Comparable<Key> {
    static Key of(ProblemCause cause, String subject) {
      return new Key(cause.kind(), cause.code(), subject);
    }

    @Override
    public int compareTo(Key other) {
      int order = kind.compareTo(other.kind);
      order = order != 0 ? order : about.compareTo(other.about);
      return order != 0 ? order : ownCode().compareTo(other.ownCode());
    }

    private String ownCode() {
      return code.equals(kind.code()) ? "" : code;
    }
  }

  private record Occurrences(int count, long lastNanos) {}

  private final Map<Key, Problem> problems = new TreeMap<>();

  /** Recent calls of {@link #occurred}. */
  private final Map<Key, Occurrences> occurrences = new TreeMap<>();

  private List<Problem> all = List.of();
  private Consumer<String> notices = text -> {};

  /** Sets the receiver of {@link #notice}. */
  public void logNoticesTo(Consumer<String> log) {
    notices = log;
  }

  /** Logs a line about something that is probably intended, and so must not fire an alert. */
  public void notice(String text) {
    notices.accept(text);
  }

  /**
   * Adds a problem, or replaces the text of an existing one.
   *
   * @param nowMillis wall clock, in milliseconds since the epoch
   * @param text the cause, and how to fix it, in one line
   */
  public void report(long nowMillis, ProblemCause cause, String subject, String text) {
    Key key = Key.of(cause, subject);
    occurrences.remove(key);
    put(nowMillis, key, text);
  }

  /** Same as {@link #report}, or as {@link #solved} if the text is null. */
  public void show(long nowMillis, ProblemCause cause, String subject, @Nullable String text) {
    if (text == null) {
      solved(cause, subject);
    } else {
      report(nowMillis, cause, subject, text);
    }
  }

  /**
   * Counts a single failure, which becomes a problem after {@code times} of them. Has no effect
   * while {@link #report} has reported a problem with the same code and subject.
   *
   * @param times number of occurrences that make a problem, each within {@link #QUIET} of the
   *     previous one
   * @param text the cause, and how to fix it, in one line
   */
  public void occurred(Now now, ProblemCause cause, String subject, int times, String text) {
    Key key = Key.of(cause, subject);
    Occurrences before = occurrences.get(key);
    if (before == null && (problems.containsKey(key) || occurrences.size() >= MAX_OCCURRENCES)) {
      return;
    }
    if (before == null && times == 1 && count(key) >= MAX_OF_A_KIND) {
      return; // A suspended fleet would fill the table, and so hide the failures of other kinds.
    }
    int count = before == null ? 1 : Math.min(before.count() + 1, times);
    occurrences.put(key, new Occurrences(count, now.nanos()));
    if (count >= times) {
      put(now.epochMillis(), key, text);
    }
  }

  /** Removes problems that have not occurred for {@link #QUIET}. */
  @Override
  public void advance(Now now) {
    if (occurrences.isEmpty()) {
      return;
    }
    occurrences.entrySet().stream()
        .filter(last -> now.nanos() - last.getValue().lastNanos() >= QUIET.toNanos())
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::solved);
  }

  @Override
  public long untilNextNanos(Now now) {
    if (occurrences.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long until = Long.MAX_VALUE;
    for (Occurrences last : occurrences.values()) {
      until = Math.min(until, last.lastNanos() + QUIET.toNanos() - now.nanos());
    }
    return until;
  }

  private void put(long nowMillis, Key key, String text) {
    Problem known = problems.get(key);
    if (known == null && count(key) >= MAX_OF_A_KIND) {
      return;
    }
    if (known == null || !known.text().equals(text)) {
      long sinceMillis = known == null ? nowMillis : known.sinceMillis();
      problems.put(key, new Problem(sinceMillis, key.kind(), key.code(), key.about(), text));
      all = List.copyOf(problems.values());
    }
  }

  /** Removes a problem, if there is one with that cause and subject. */
  public void solved(ProblemCause cause, String subject) {
    if (!problems.isEmpty() || !occurrences.isEmpty()) {
      solved(Key.of(cause, subject));
    }
  }

  private void solved(Key key) {
    occurrences.remove(key);
    if (problems.remove(key) != null) {
      all = List.copyOf(problems.values());
    }
  }

  /** Returns whether there is a problem with that cause and subject. */
  public boolean has(ProblemCause cause, String subject) {
    return problems.containsKey(Key.of(cause, subject));
  }

  /** Returns all problems, sorted by kind and subject. Immutable. */
  public List<Problem> all() {
    return all;
  }

  private int count(Key like) {
    int count = 0;
    for (Problem problem : all) {
      count += problem.kind() == like.kind() && problem.code().equals(like.code()) ? 1 : 0;
    }
    return count;
  }
}
