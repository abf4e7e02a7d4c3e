package dev.starling.testkit.data;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Judges updates that each append their own number to a list, by what their callers were told and
 * by the final lists alone.
 */
final class AppendChecker {
  enum Outcome {
    CONFIRMED,
    REFUSED,
    /** Also if the process has ended during the call. */
    UNKNOWN
  }

  /** One call. */
  static final class Call {
    private final String key;
    private final int number;
    private Outcome outcome = Outcome.UNKNOWN;
    private int runs;
    private List<Integer> returned = List.of();

    private Call(String key, int number) {
      this.key = key;
      this.number = number;
    }

    List<Integer> append(Optional<List<Integer>> old) {
      runs++;
      List<Integer> next = new ArrayList<>(old.orElse(List.of()));
      next.add(number);
      return next;
    }

    void confirm(List<Integer> value) {
      outcome = Outcome.CONFIRMED;
      returned = value;
    }

    void refuse() {
      outcome = Outcome.REFUSED;
    }
  }

  private final List<Call> calls = new ArrayList<>();

  /** How often each situation has occurred. */
  final Map<String, Integer> counts = new TreeMap<>();

  Call begin(String key) {
    Call call = new Call(key, calls.size());
    calls.add(call);
    return call;
  }

  /** Returns the violations. */
  List<String> judge(Map<String, List<Integer>> last) {
    List<String> violations = new ArrayList<>();
    for (Call call : calls) {
      List<Integer> list = last.getOrDefault(call.key, List.of());
      int found = Collections.frequency(list, call.number);
      boolean right =
          switch (call.outcome) {
            case CONFIRMED -> found == 1 && Collections.indexOfSubList(list, call.returned) == 0;
            case REFUSED -> found == 0;
            case UNKNOWN -> found <= 1;
          };
      if (!right || call.runs > 1) {
        violations.add(
            "update %s of %s is %s, has run %s times, and is there %s times"
                .formatted(call.number, call.key, call.outcome, call.runs, found));
      }
      counts.merge(
          call.outcome + (call.runs == 0 ? " unrun" : found == 0 ? " absent" : " present"),
          1,
          Integer::sum);
    }
    return violations;
  }
}
