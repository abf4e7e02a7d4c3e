package dev.starling.deployment;

import dev.starling.core.api.Token;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The rule for the {@link LockedCounter}: each holder reads the last certain sum, or one of a later
 * addition whose outcome is unknown.
 */
final class CounterRules {
  private CounterRules() {}

  /** Does nothing if the history has no such counter. */
  static void check(List<Event> events, Verdict verdict) {
    Set<String> certain =
        events.stream()
            .filter(event -> event.is("added"))
            .map(event -> event.word(0))
            .collect(Collectors.toSet());
    List<Event> reads =
        events.stream()
            .filter(event -> event.is("adds"))
            .sorted(Comparator.comparing(event -> Token.parse(event.word(0))))
            .toList();
    long least = 0;
    long most = 0;
    for (Event event : reads) {
      long read = Long.parseLong(event.word(1));
      if (read < least || read > most) {
        verdict.violation(
            event.micros(),
            "wrong sum: %s reads %d instead of %d to %d"
                .formatted(event.source(), read, least, most));
      }
      least = certain.contains(event.word(0)) ? read + 1 : least;
      most = Math.max(most, read + 1);
    }
    if (!reads.isEmpty()) {
      verdict.figure(
          "counter: %d additions, %d with an unknown outcome, sum %d"
              .formatted(reads.size(), reads.size() - certain.size(), most));
    }
  }
}
