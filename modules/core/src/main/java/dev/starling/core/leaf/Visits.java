package dev.starling.core.leaf;

import dev.starling.core.port.Now;
import dev.starling.core.slice.Agenda;
import dev.starling.core.slice.Slices;
import dev.starling.core.slice.Walk;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;

/**
 * Chooses the nodes whose entries a round applies: those that have changed, or whose time has come.
 * A few nodes are all visited in each round.
 */
final class Visits {
  private final NavigableSet<String> nodes;
  private final Slices slices;
  private final Walk walk;
  private final Agenda agenda = new Agenda();

  /** A visit may change its node again. That waits for the next round, so that each round ends. */
  private Set<String> changed = new LinkedHashSet<>();

  private Set<String> ofRound = new LinkedHashSet<>();
  private long roundNanos;
  private boolean visitsAll = true;

  Visits(NavigableSet<String> nodes, Slices slices) {
    this.slices = slices;
    this.nodes = nodes;
    this.walk = new Walk(nodes, slices);
  }

  void add(String node) {
    if (!visitsAll && nodes.contains(node)) {
      changed.add(node);
    }
  }

  void addAll() {
    walk.start();
  }

  /** The first round after that time visits a node, even if it has not changed. */
  void addLater(Now now, String node, long inNanos) {
    if (!visitsAll) {
      agenda.put(node, now.nanos() + Math.max(1, inNanos));
    }
  }

  void beginRound(Now now) {
    if (visitsAll || nodes.size() <= slices.few()) {
      walk.start();
    }
    visitsAll = nodes.size() <= slices.few();
    roundNanos = now.nanos();
    Set<String> empty = ofRound;
    ofRound = changed;
    changed = empty;
  }

  /** Returns whether the round has slices left. The next one must not begin before. */
  boolean isBusy() {
    return walk.isRunning() || !ofRound.isEmpty() || agenda.untilNextNanos(roundNanos) <= 0;
  }

  List<String> nextSlice() {
    List<String> slice =
        !ofRound.isEmpty()
            ? slices.take(ofRound)
            : walk.isRunning() ? walk.next() : agenda.takeDue(roundNanos, slices);
    slice.forEach(agenda::remove);
    return slice;
  }
}
