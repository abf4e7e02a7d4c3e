package dev.starling.core.monitor;

import dev.starling.core.slice.Slices;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A priority queue of members by their next deadline. Callers must {@link #touch} a member whenever
 * its deadlines may have changed. If a deadline moves back, the member keeps its position until it
 * reaches the head of the queue: most deadlines are postponed many times before they are due.
 */
final class DeadlineQueue {
  /** The position of a member: nothing is due for it earlier. */
  static final class Place {
    private long nanos;
    private boolean placed;
    private boolean touched;
  }

  private final ToLongFunction<MonitoredNode> dueNanos;
  private final Slices slices;
  private final TreeSet<MonitoredNode> byPlace = new TreeSet<>(DeadlineQueue::compare);
  private final List<MonitoredNode> touched = new ArrayList<>();

  /**
   * The last result of {@link #firstNanos}, which each turn of the loop asks for; null if outdated.
   */
  private @Nullable Long knownNanos;

  /**
   * Creates an empty queue.
   *
   * @param dueNanos returns the next deadline of a member, on the clock of {@code Now.nanos}
   */
  DeadlineQueue(ToLongFunction<MonitoredNode> dueNanos, Slices slices) {
    this.slices = slices;
    this.dueNanos = dueNanos;
  }

  private static int compare(MonitoredNode a, MonitoredNode b) {
    // Compares the difference, since the clock may wrap around.
    int byPlace = Long.signum(a.place.nanos - b.place.nanos);
    return byPlace != 0 ? byPlace : a.node.compareTo(b.node);
  }

  /** The deadlines of a member may have changed, or the member is new. */
  void touch(MonitoredNode member) {
    knownNanos = null;
    if (!member.place.touched) {
      member.place.touched = true;
      touched.add(member);
    }
  }

  void remove(MonitoredNode member) {
    knownNanos = null;
    if (member.place.touched) {
      touched.remove(member);
      member.place.touched = false;
    }
    if (member.place.placed) {
      byPlace.remove(member);
      member.place.placed = false;
    }
  }

  /**
   * Returns the earliest deadline, or an earlier time if very many have moved back; null if the
   * queue is empty.
   */
  @Nullable Long firstNanos() {
    if (knownNanos != null) {
      return knownNanos;
    }
    settle();
    for (int moved = 0; !byPlace.isEmpty(); moved++) {
      MonitoredNode first = byPlace.first();
      if (moved > sliceSize()) {
        return first.place.nanos;
      }
      long due = dueNanos.applyAsLong(first);
      if (due - first.place.nanos <= 0) {
        // The next check of a member without a connection moves with the time.
        Long found = due;
        knownNanos = first.isConnected() ? found : null;
        return found;
      }
      place(first, due);
    }
    return null;
  }

  /**
   * Returns a slice of the members for which something is due now, sorted by name. They count as
   * touched.
   */
  List<MonitoredNode> due(long nowNanos) {
    knownNanos = null;
    settle();
    List<MonitoredNode> due = new ArrayList<>();
    for (MonitoredNode member : byPlace) {
      if (member.place.nanos - nowNanos > 0 || due.size() == sliceSize()) {
        break;
      }
      due.add(member);
    }
    if (byPlace.size() > slices.few()) {
      // Those whose deadlines have moved back must make way for the next slice.
      due.forEach(member -> place(member, dueNanos.applyAsLong(member)));
    }
    due.forEach(this::touch);
    due.removeIf(member -> dueNanos.applyAsLong(member) - nowNanos > 0);
    due.sort(Comparator.comparing(member -> member.node));
    return due;
  }

  private void settle() {
    if (touched.isEmpty()) {
      return;
    }
    for (MonitoredNode member : touched) {
      member.place.touched = false;
      long due = dueNanos.applyAsLong(member);
      if (!member.place.placed || due - member.place.nanos < 0) {
        place(member, due);
      }
    }
    touched.clear();
  }

  private void place(MonitoredNode member, long due) {
    if (member.place.placed) {
      byPlace.remove(member);
    }
    member.place.placed = true;
    member.place.nanos = due;
    byPlace.add(member);
  }

  private int sliceSize() {
    return slices.stepOf(byPlace.size());
  }
}
