package dev.starling.deployment;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rules for a history that is marked {@code calm}, because it has no faults. However short the
 * processor is, an instance that is not stopped keeps its command, and loses no lease of shards.
 */
final class CalmRules {
  private final Verdict verdict;
  private final Set<String> stopped = new HashSet<>();
  private final Map<String, Set<String>> shardsByInstance = new HashMap<>();

  private CalmRules(Verdict verdict) {
    this.verdict = verdict;
  }

  static void check(List<Event> events, Verdict verdict) {
    if (events.stream().anyMatch(event -> event.is("calm"))) {
      new CalmRules(verdict).check(events);
    }
  }

  private void check(List<Event> events) {
    Event led = null;
    for (Event event : events) {
      switch (event.kind()) {
        case "signal" -> stopped.add(event.word(1));
        case "owns" -> shardsOf(event).add(event.word(0));
        case "owned" -> checkEndOfShard(event);
        case "leads" -> {
          if (led != null && !led.word(0).equals(event.word(0)) && !isStopped(led)) {
            verdict.violation(event.micros(), "a needless term: " + event + ", after " + led);
          }
          led = event;
        }
        default -> {}
      }
    }
  }

  /** An instance gives some shards to a new one. It loses all only with its lease. */
  private void checkEndOfShard(Event end) {
    if (shardsOf(end).remove(end.word(0)) && shardsOf(end).isEmpty() && !isStopped(end)) {
      verdict.violation(end.micros(), "all shards lost: " + end.source());
    }
  }

  private Set<String> shardsOf(Event event) {
    return shardsByInstance.computeIfAbsent(event.source(), instance -> new HashSet<>());
  }

  private boolean isStopped(Event event) {
    return stopped.contains(event.source());
  }
}
