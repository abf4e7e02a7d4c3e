package dev.starling.compat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a version offers to its users, and what it demands of them, as facts about subjects. A
 * subject is a class or a command, for example.
 *
 * <p>A later version is compatible if it keeps every offer, and demands nothing new for a subject
 * that existed before. In the text form, each subject is followed by its indented facts.
 */
final class Surface {
  private static final String INDENT = "  ";
  private static final String DEMAND = "demands ";

  private final SortedMap<String, SortedSet<String>> facts = new TreeMap<>();

  static Surface parse(String text) {
    Surface surface = new Surface();
    String subject = "";
    for (String line : text.lines().toList()) {
      if (line.startsWith(INDENT)) {
        surface.offer(subject, line.strip());
      } else {
        subject = line;
        surface.offer(subject);
      }
    }
    return surface;
  }

  void offer(String subject, String... offers) {
    facts.computeIfAbsent(subject, added -> new TreeSet<>()).addAll(List.of(offers));
  }

  /** Records that users of the subject must provide something, such as a method or an option. */
  void demand(String subject, String what) {
    offer(subject, DEMAND + what);
  }

  Set<String> subjects() {
    return facts.keySet();
  }

  /** Returns one line for each difference that can break a user of {@code released}. */
  List<String> breaksSince(Surface released) {
    List<String> breaks = new ArrayList<>();
    released.facts.forEach((subject, before) -> {
      SortedSet<String> now = facts.get(subject);
      if (now == null) {
        breaks.add(subject + " is gone");
        return;
      }
      before.stream()
          .filter(fact -> !fact.startsWith(DEMAND) && !now.contains(fact))
          .forEach(fact -> breaks.add(subject + " has lost: " + fact));
      now.stream()
          .filter(fact -> fact.startsWith(DEMAND) && !before.contains(fact))
          .forEach(fact -> breaks.add(subject + " now " + fact));
    });
    return breaks;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    facts.forEach((subject, ofSubject) -> {
      text.append(subject).append('\n');
      ofSubject.forEach(fact -> text.append(INDENT).append(fact).append('\n'));
    });
    return text.toString();
  }
}
