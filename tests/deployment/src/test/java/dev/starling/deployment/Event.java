package dev.starling.deployment;

import java.math.BigDecimal;
import java.util.List;

/**
 * One line of a history: {@code SECONDS SOURCE KIND WORD...}.
 *
 * <p>All processes of a run take times from the monotonic clock of one machine, so times of
 * different sources are comparable.
 *
 * @param micros time since the start of the run
 * @param source the instance that reported it, or {@value #ORCHESTRATOR}
 */
record Event(long micros, String source, String kind, List<String> words) {
  static final String ORCHESTRATOR = "-";

  static Event parse(String line) {
    List<String> all = List.of(line.strip().split(" +", -1));
    if (all.size() < 3) {
      throw new IllegalArgumentException("not an event: " + line);
    }
    return new Event(micros(all.get(0)), all.get(1), all.get(2), all.subList(3, all.size()));
  }

  /** Converts a time as a history shows it. */
  static long micros(String seconds) {
    return new BigDecimal(seconds).movePointRight(6).longValueExact();
  }

  /** Returns a time as a history shows it. */
  static String seconds(long micros) {
    return BigDecimal.valueOf(micros, 6).toPlainString();
  }

  boolean is(String otherKind) {
    return kind.equals(otherKind);
  }

  String word(int index) {
    return words.get(index);
  }

  String text() {
    return String.join(" ", words);
  }

  @Override
  public String toString() {
    return (seconds(micros) + " " + source + " " + kind + " " + text()).strip();
  }
}
