package dev.starling.deployment;

import java.util.List;

/**
 * Judges a history. A complete one starts with {@code begin LEASE MAX-GAP} and has an {@code end}.
 * The rules for each feature are in a class of their own.
 */
final class Checker {
  private Checker() {}

  /** Judges events that are in the order of their times. */
  static Verdict judge(List<Event> events) {
    Verdict verdict = new Verdict();
    if (events.isEmpty() || !events.get(0).is("begin")) {
      verdict.violation(0, "the history has no beginning");
      return verdict;
    }
    verdict.figure(
        "%d rollouts, %d faults, %d instances"
            .formatted(count(events, "rollout"), count(events, "fault"), count(events, "start")));
    events.stream()
        .filter(event -> event.is("gave-up"))
        .forEach(event -> verdict.violation(event.micros(), "stuck: " + event.text()));
    if (count(events, "end") + count(events, "gave-up") == 0) {
      verdict.violation(events.get(events.size() - 1).micros(), "the history has no end");
    }
    new LeaderRules(events, verdict).check();
    new DataRules(events, verdict).check();
    JobRules.check(events, verdict);
    OrderRules.check(events, verdict);
    BookingRules.check(events, verdict);
    UsageRules.check(events, verdict);
    ShardRules.check(events, verdict);
    CounterRules.check(events, verdict);
    CalmRules.check(events, verdict);
    return verdict;
  }

  private static long count(List<Event> events, String kind) {
    return events.stream().filter(event -> event.is(kind)).count();
  }
}
