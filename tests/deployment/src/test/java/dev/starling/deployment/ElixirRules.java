package dev.starling.deployment;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Judges the history of the {@link ElixirOrchestrator}. Whatever does not work again after a step
 * shows as {@code gave-up}.
 */
final class ElixirRules {
  /** A VM that was suspended needs a moment to see that its leases are over. */
  private static final long WAKING_MICROS = 2_000_000;

  /** Less than waiting for the end of a lease would take. */
  private static final long MAX_HANDOVER_MICROS = 10_000_000;

  /** Less than it takes until a silent member counts as down. */
  private static final long MAX_DEAF_MICROS = 15_000_000;

  private static final Comparator<Event> BY_TOKEN =
      Comparator.<Event>comparingLong(works -> Long.parseLong(works.word(1)))
          .thenComparingLong(works -> Long.parseLong(works.word(2)));

  private final Verdict verdict = new Verdict();
  private final Map<String, Event> holders = new HashMap<>();
  private final Map<String, Long> excusedUntil = new HashMap<>();
  private final Map<String, Long> heardMicros = new HashMap<>();
  private final Set<String> stopped = new HashSet<>();
  private String step = "start";
  private long longestGapMicros;

  private ElixirRules() {}

  /** Judges events that are in the order of their times. */
  static Verdict judge(List<Event> events) {
    ElixirRules rules = new ElixirRules();
    events.forEach(rules::handle);
    if (events.stream().noneMatch(event -> event.is("end") || event.is("gave-up"))) {
      rules.verdict.violation(0, "the history has no end");
    }
    rules.verdict.figure(
        "%d reads found their data, %d failed"
            .formatted(sum(events, "found"), sum(events, "failed")));
    return rules.verdict;
  }

  private static long sum(List<Event> events, String kind) {
    return events.stream()
        .filter(event -> event.is(kind))
        .mapToLong(event -> Long.parseLong(event.word(0)))
        .sum();
  }

  private void handle(Event event) {
    switch (event.kind()) {
      case "works" -> works(event);
      case "hears" -> hears(event);
      case "signal" -> signal(event);
      case "step" -> step = event.word(0);
      case "calm" -> endStep(event);
      case "gave-up" -> verdict.violation(event.micros(), "stuck: " + event.text());
      case "absent" ->
          verdict.violation(event.micros(), event.source() + " was told of no " + event.text());
      case "ended" -> {
        if (!stopped.contains(event.word(0))) {
          verdict.violation(event.micros(), event.word(0) + " has ended by itself");
        }
      }
      default -> {}
    }
  }

  /** An application hears its own topic, unless the fault is its own. */
  private void hears(Event event) {
    Long before = heardMicros.put(event.source(), event.micros());
    if (before != null && event.micros() - before > MAX_DEAF_MICROS && step.contains("JVM")) {
      verdict.violation(
          event.micros(), event.source() + " was deaf since " + Event.seconds(before));
    }
  }

  private void signal(Event event) {
    switch (event.word(0)) {
      case "STOP" -> excusedUntil.put(event.word(1), Long.MAX_VALUE);
      case "CONT" -> excusedUntil.put(event.word(1), event.micros() + WAKING_MICROS);
      default -> stopped.add(event.word(1));
    }
  }

  private void works(Event event) {
    Event holder = holders.getOrDefault(event.word(0), event);
    int order = BY_TOKEN.compare(event, holder);
    if (order > 0 || (order == 0 && event.source().equals(holder.source()))) {
      holders.put(event.word(0), event);
      if (event.word(0).equals("singleton")) {
        longestGapMicros = Math.max(longestGapMicros, event.micros() - holder.micros());
      }
    } else if (event.micros() > excusedUntil.getOrDefault(event.source(), -1L)) {
      verdict.violation(event.micros(), "a second holder: " + event + ", after " + holder);
    }
  }

  private void endStep(Event event) {
    String gap = "%s: no singleton for %s s".formatted(step, Event.seconds(longestGapMicros));
    verdict.figure(gap);
    if (step.startsWith("ROLL") && longestGapMicros > MAX_HANDOVER_MICROS) {
      verdict.violation(event.micros(), gap);
    }
    longestGapMicros = 0;
  }
}
