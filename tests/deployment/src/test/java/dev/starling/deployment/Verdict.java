package dev.starling.deployment;

import java.util.ArrayList;
import java.util.List;

/** What the rules of the {@link Checker} have found in a history. */
final class Verdict {
  private static final int SHOWN = 20;

  private final List<String> figures = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();

  void figure(String text) {
    figures.add(text);
  }

  void violation(long micros, String text) {
    violations.add("at " + Event.seconds(micros) + " s: " + text);
  }

  List<String> violations() {
    return List.copyOf(violations);
  }

  @Override
  public String toString() {
    List<String> lines = new ArrayList<>(figures);
    lines.addAll(violations.subList(0, Math.min(SHOWN, violations.size())));
    lines.add("violations: " + violations.size());
    return String.join("\n", lines);
  }
}
