package dev.starling.core.atomic.client;

import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.Survey;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The second half of {@code sync()}. A leader that has confirmed a read has all that had succeeded
 * before it, so this node then catches up with that leader. Calls share these surveys.
 */
final class Syncs {
  private final Copies copies;
  private Set<AtomicCall> surveyed = new LinkedHashSet<>();

  /** The calls that are younger than the survey. */
  private Set<AtomicCall> waiting = new LinkedHashSet<>();

  private @Nullable Survey survey;

  Syncs(Copies copies) {
    this.copies = copies;
  }

  boolean isEmpty() {
    return surveyed.isEmpty() && waiting.isEmpty();
  }

  void add(AtomicCall call) {
    waiting.add(call);
  }

  void remove(AtomicCall call) {
    waiting.remove(call);
    if (surveyed.remove(call) && surveyed.isEmpty()) {
      endSurvey();
    }
  }

  /** Returns the calls that are complete. */
  List<AtomicCall> advance(Now now, String leader) {
    List<AtomicCall> complete = List.of();
    if (survey != null && survey.isCaughtUpWith(leader)) {
      complete = List.copyOf(surveyed);
      complete.forEach(this::remove);
    }
    if (survey == null && !waiting.isEmpty()) {
      surveyed = waiting;
      waiting = new LinkedHashSet<>();
      survey = copies.beginSurvey(true);
      survey.ask(now, leader, false);
    }
    return complete;
  }

  /** The question or its answer may be lost. */
  void askAgain(Now now, String leader) {
    if (survey != null) {
      survey.ask(now, leader, true);
    }
  }

  /** Removes and returns all calls. The next leader, or process of that name, may have less. */
  List<AtomicCall> takeAll() {
    List<AtomicCall> all = new ArrayList<>(surveyed);
    all.addAll(waiting);
    all.forEach(this::remove);
    return all;
  }

  private void endSurvey() {
    if (survey != null) {
      copies.endSurvey(survey);
      survey = null;
    }
  }
}
