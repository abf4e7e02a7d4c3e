package dev.starling.deployment;

import dev.starling.core.api.Token;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The rules for the terms that the {@link Job} reports. */
final class LeaderRules {
  /** A period in which a term was current without doubt. */
  private record Term(String instance, Token token, long from, long until) {
    @Override
    public String toString() {
      return "%s (%s, %s to %s)"
          .formatted(instance, token, Event.seconds(from), Event.seconds(until));
    }
  }

  private final List<Event> events;
  private final Verdict verdict;
  private final long leaseMicros;
  private final long maxGapMicros;
  private final List<Term> terms;

  LeaderRules(List<Event> events, Verdict verdict) {
    this.events = events;
    this.verdict = verdict;
    leaseMicros = Event.micros(events.get(0).word(0));
    maxGapMicros = Event.micros(events.get(0).word(1));
    terms = terms(events);
  }

  /** Returns the last report of each term, in the order of their beginnings. */
  private static List<Term> terms(List<Event> events) {
    Map<String, Term> last = new LinkedHashMap<>();
    for (Event event : events) {
      if (event.is("leads")) {
        Token token = Token.parse(event.word(0));
        long from = Event.micros(event.word(1));
        last.put(
            event.source() + " " + from,
            new Term(event.source(), token, from, Event.micros(event.word(2))));
      }
    }
    return last.values().stream().sorted(Comparator.comparingLong(Term::from)).toList();
  }

  void check() {
    verdict.figure(terms.size() + " terms");
    oneTermAtATime();
    tokensRise();
    List<Long> gaps = new ArrayList<>();
    for (Event event : events) {
      switch (event.kind()) {
        case "expect-leader" -> majorityLeads(event);
        case "majority-lost" -> nobodyLeads(event);
        case "rollout" -> gaps.add(gapIsShort(event));
        default -> {}
      }
    }
    if (!gaps.isEmpty()) {
      gaps.sort(null);
      verdict.figure(
          "longest time without a leader in a rollout: median %d ms, maximum %d ms, lease %d ms"
              .formatted(
                  gaps.get(gaps.size() / 2) / 1_000,
                  gaps.get(gaps.size() - 1) / 1_000,
                  leaseMicros / 1_000));
    }
  }

  private void oneTermAtATime() {
    for (int i = 0; i < terms.size(); i++) {
      for (int j = i + 1; j < terms.size() && terms.get(j).from < terms.get(i).until; j++) {
        verdict.violation(
            terms.get(j).from, "two leaders: " + terms.get(i) + " and " + terms.get(j));
      }
    }
  }

  /**
   * The number of the term alone must rise, because a database may store nothing else. An instance
   * keeps its token if its leases were renewed in time, but its job learned that too late.
   */
  private void tokensRise() {
    for (int i = 1; i < terms.size(); i++) {
      Term earlier = terms.get(i - 1);
      Term later = terms.get(i);
      boolean resumes =
          later.instance.equals(earlier.instance) && later.token.equals(earlier.token);
      if (!resumes && later.token.term() <= earlier.token.term()) {
        verdict.violation(later.from, "the token does not rise: " + earlier + ", then " + later);
      }
    }
  }

  /** The orchestrator names a group that has a majority, and waits before it does more. */
  private void majorityLeads(Event expected) {
    long deadline = expected.micros() + Fleet.PATIENCE.toMillis() * 1_000;
    if (between(expected.micros(), deadline).stream()
        .noneMatch(term -> expected.words().contains(term.instance))) {
      verdict.violation(expected.micros(), "no leader among " + expected.text());
    }
  }

  /** Votes of the lost instances count for one lease at most. */
  private void nobodyLeads(Event lost) {
    long reset = next(lost, event -> event.is("operate") && event.word(1).equals("reset-voters"));
    for (Term term : between(lost.micros() + leaseMicros, reset)) {
      verdict.violation(lost.micros(), "a leader without a majority: " + term);
    }
  }

  /** Returns the longest time without a leader in a rollout. */
  private long gapIsShort(Event rollout) {
    long end = next(rollout, event -> event.is("settled"));
    long ledUntil = rollout.micros();
    long longest = 0;
    for (Term term : between(rollout.micros(), end)) {
      longest = Math.max(longest, term.from - ledUntil);
      ledUntil = Math.max(ledUntil, term.until);
    }
    longest = Math.max(longest, end - ledUntil);
    if (longest > maxGapMicros) {
      verdict.violation(
          rollout.micros(), "no leader for " + longest / 1_000 + " ms in " + rollout.text());
    }
    return longest;
  }

  private List<Term> between(long from, long until) {
    return terms.stream().filter(term -> term.until >= from && term.from <= until).toList();
  }

  /** Returns the time of the first matching event after another, or else of the last event. */
  private long next(Event after, Predicate<Event> matches) {
    return events.stream()
        .filter(event -> event.micros() > after.micros() && matches.test(event))
        .findFirst()
        .orElse(events.get(events.size() - 1))
        .micros();
  }
}
