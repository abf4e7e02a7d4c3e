package dev.starling.deployment;

import dev.starling.core.api.Token;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The rules for the shards of the {@link DevicesExample}: one owner at a time, rising tokens, no
 * two leases without an owner, and balance at the event {@code expect-balance SHARDS INSTANCE...}.
 */
final class ShardRules {
  /** Faults that leave no majority, so that shards may be without an owner. */
  private static final Set<String> WITHOUT_MAJORITY =
      Set.of("LOSE_MAJORITY", "RESTORE_AFTER_LOSS", "POWER_FAILURE");

  private record Term(String instance, Token token, long from, long until) {}

  private final List<Event> events;
  private final Verdict verdict;
  private final long leaseMicros;
  private final Map<String, Long> longestGaps = new TreeMap<>();

  private ShardRules(List<Event> events, Verdict verdict) {
    this.events = events;
    this.verdict = verdict;
    leaseMicros = Event.micros(events.get(0).word(0));
  }

  /** Does nothing if the history is not one of the example. */
  static void check(List<Event> events, Verdict verdict) {
    events.stream()
        .filter(event -> event.is("expect-balance"))
        .forEach(end -> new ShardRules(events, verdict).check(end));
  }

  private void check(Event end) {
    Map<String, Integer> owned = new HashMap<>();
    end.words().stream().skip(1).forEach(instance -> owned.put(instance, 0));
    int count = 0;
    for (int shard = 0; shard < Integer.parseInt(end.word(0)); shard++) {
      List<Term> terms = terms(Integer.toString(shard), end.micros());
      count += terms.size();
      for (int i = 1; i < terms.size(); i++) {
        checkChange(shard, terms.get(i - 1), terms.get(i));
      }
      if (terms.isEmpty() || terms.get(terms.size() - 1).until() < end.micros()) {
        verdict.violation(end.micros(), "no owner in the end: shard " + shard);
      } else {
        owned.merge(terms.get(terms.size() - 1).instance(), 1, Integer::sum);
      }
    }
    IntSummaryStatistics sizes = owned.values().stream().mapToInt(n -> n).summaryStatistics();
    if (sizes.getMax() - sizes.getMin() > 1) {
      verdict.violation(end.micros(), "no balance: " + owned);
    }
    verdict.figure("shards: " + count + " terms, in the end " + owned);
    longestGaps.forEach((step, gap) ->
        verdict.figure(
            "longest time without an owner in %s: %.2f leases"
                .formatted(step, (double) gap / leaseMicros)));
  }

  private void checkChange(int shard, Term before, Term next) {
    String change = "shard " + shard + " from " + before + " to " + next;
    if (next.from() < before.until()) {
      verdict.violation(next.from(), "two owners: " + change);
    }
    // A task starts again with its token if it has seen the lease end just before a renewal.
    if (next.token().compareTo(before.token()) < 0) {
      verdict.violation(next.from(), "a lower token: " + change);
    }
    long gap = next.from() - before.until();
    String step = stepAt(before.until());
    longestGaps.merge(step, gap, Math::max);
    if (gap > 2 * leaseMicros && !WITHOUT_MAJORITY.contains(step)) {
      verdict.violation(next.from(), "no owner for " + Event.seconds(gap) + " s: " + change);
    }
  }

  private String stepAt(long micros) {
    return events.stream()
        .filter(event -> event.micros() <= micros && (event.is("rollout") || event.is("fault")))
        .reduce((earlier, later) -> later)
        .map(event -> event.word(0))
        .orElse("the start");
  }

  private List<Term> terms(String shard, long endMicros) {
    List<Term> terms = new ArrayList<>();
    for (int i = 0; i < events.size(); i++) {
      Event begin = events.get(i);
      if (begin.is("owns") && begin.word(0).equals(shard) && begin.micros() <= endMicros) {
        long until = until(begin, events.subList(i, events.size()));
        terms.add(
            new Term(
                begin.source(), Token.parse(begin.word(1)), Event.micros(begin.word(2)), until));
      }
    }
    terms.sort(Comparator.comparingLong(Term::from));
    return terms;
  }

  private static long until(Event begin, List<Event> later) {
    for (Event event : later) {
      if (event.is("owned")
          && event.source().equals(begin.source())
          && event.words().subList(0, 2).equals(begin.words().subList(0, 2))) {
        return Event.micros(event.word(2));
      }
      if ((event.is("signal") && event.text().equals("KILL " + begin.source()))
          || (event.is("ended") && event.word(0).equals(begin.source()))) {
        return event.micros();
      }
    }
    return Long.MAX_VALUE;
  }
}
