package dev.starling.deployment;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The rules for the scheduled jobs of the {@link SpringExample}; see {@link Ledgers#addTo}. */
final class JobRules {
  private static final List<String> JOBS = List.of("invoices", "report");
  private static final List<String> JOBS_OF_BOTH = List.of("invoices", "report", "orders");

  /** A timer may fire this early. */
  private static final long LEAD_MICROS = 200_000;

  private final List<Event> events;
  private final Verdict verdict;
  private final long periodMicros;
  private final long firstMicros;

  private JobRules(List<Event> events, Verdict verdict, Event cron) {
    this.events = events;
    this.verdict = verdict;
    periodMicros = Event.micros(cron.word(0));
    firstMicros = Event.micros(cron.word(1));
  }

  /** Does nothing if the history is not one of the example. */
  static void check(List<Event> events, Verdict verdict) {
    events.stream()
        .filter(event -> event.is("cron"))
        .map(cron -> new JobRules(events, verdict, cron))
        .forEach(rules -> rules.jobs().forEach(rules::check));
  }

  private List<String> jobs() {
    return events.stream().anyMatch(event -> event.is("services")) ? JOBS_OF_BOTH : JOBS;
  }

  private void check(String job) {
    Map<Long, Event> runs = new HashMap<>();
    Event running = null;
    for (Event event : events) {
      if (isOf(event, job, "begins")) {
        if (running != null) {
          verdict.violation(event.micros(), "overlap: " + running + ", then " + event);
        }
        Event earlier = runs.put(turnAt(event.micros() + LEAD_MICROS), event);
        if (earlier != null) {
          verdict.violation(event.micros(), "run twice: " + earlier + ", then " + event);
        }
        running = event;
      } else if (running != null && ends(event, running)) {
        running = null;
      }
    }
    eachRunsAtTheEnd(job, runs.keySet());
    int due = noneSkippedInRollouts(job, runs.keySet());
    verdict.figure("%s: %d runs, %d due in rollouts".formatted(job, runs.size(), due));
  }

  /** The orchestrator waits for more than one period after the last step. */
  private void eachRunsAtTheEnd(String job, Set<Long> ran) {
    for (Event event : events) {
      long due = turnAt(event.micros() - periodMicros);
      if (event.is("end") && ran.stream().noneMatch(turn -> turn >= due)) {
        verdict.violation(event.micros(), job + " does not run any more");
      }
    }
  }

  private static boolean isOf(Event event, String job, String what) {
    return event.is("job") && event.word(0).equals(job) && event.word(1).equals(what);
  }

  /** A suspended process does no work, and nothing can keep it from continuing later. */
  private static boolean ends(Event event, Event begin) {
    return (event.source().equals(begin.source()) && isOf(event, begin.word(0), "ends"))
        || (event.is("signal")
            && !event.word(0).equals("TERM")
            && event.word(1).equals(begin.source()));
  }

  /** Returns the number of cron times in rollouts. */
  private int noneSkippedInRollouts(String job, Set<Long> ran) {
    int due = 0;
    Event rollout = null;
    for (Event event : events) {
      if (event.is("rollout")) {
        rollout = event;
      } else if (event.is("settled") && rollout != null) {
        for (long turn = turnAt(rollout.micros()) + 1; turn <= turnAt(event.micros()); turn++) {
          due++;
          if (!ran.contains(turn)) {
            verdict.violation(
                firstMicros + turn * periodMicros, job + " is skipped in " + rollout.text());
          }
        }
        rollout = null;
      }
    }
    return due;
  }

  /** Returns the number of the latest cron time. */
  private long turnAt(long micros) {
    return Math.floorDiv(micros - firstMicros, periodMicros);
  }
}
