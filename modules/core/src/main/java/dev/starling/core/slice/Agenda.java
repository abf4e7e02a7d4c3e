package dev.starling.core.slice;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The time at which each of many nodes is to be visited next. Not thread-safe. */
public final class Agenda {
  private record Visit(String node, long nanos) {}

  private final Map<String, Visit> byNode = new HashMap<>();

  /** Compares the difference of two times, since the clock may wrap around. */
  private final NavigableSet<Visit> byTime =
      new TreeSet<>(
          (a, b) -> a.nanos == b.nanos ? a.node.compareTo(b.node) : Long.signum(a.nanos - b.nanos));

  /** Sets the time of a node, in place of an earlier or later one. */
  public void put(String node, long nanos) {
    remove(node);
    Visit visit = new Visit(node, nanos);
    byNode.put(node, visit);
    byTime.add(visit);
  }

  /** Cancels the visit of a node, if it has one. */
  public void remove(String node) {
    Visit visit = byNode.remove(node);
    if (visit != null) {
      byTime.remove(visit);
    }
  }

  /** Returns the number of nodes with a visit. */
  public int size() {
    return byNode.size();
  }

  /** Returns the nodes with a visit, the earliest first. */
  public List<String> nodes() {
    return byTime.stream().map(Visit::node).toList();
  }

  /** Returns the time until the first visit; {@link Long#MAX_VALUE} if there is none. */
  public long untilNextNanos(long nowNanos) {
    return byNode.isEmpty() ? Long.MAX_VALUE : byTime.first().nanos - nowNanos;
  }

  /** Removes a slice of the nodes that are due, and returns it. */
  public List<String> takeDue(long nowNanos, Slices slices) {
    List<String> due = new ArrayList<>();
    while (due.size() < slices.size() && untilNextNanos(nowNanos) <= 0) {
      String node = byTime.first().node;
      remove(node);
      due.add(node);
    }
    return due;
  }
}
