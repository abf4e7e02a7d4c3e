package dev.starling.core.slice;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Tells the same news to a set of nodes: a few at once, and many in slices. Each node gets the news
 * that were announced after it was added, in their order. Not thread-safe.
 */
public final class Fanout {
  /** If more news wait than this, all nodes are told in one step. */
  static final int MAX_WAITING = 256;

  private record News(long number, Consumer<String> tell) {}

  /** The number of the last news that each node has got, in ascending order. */
  private final Map<String, Long> told = new LinkedHashMap<>();

  private final Deque<News> waiting = new ArrayDeque<>(0);
  private final Slices slices;
  private long announced;

  /** Creates a fanout without nodes. */
  public Fanout(Slices slices) {
    this.slices = slices;
  }

  /** Adds a node, and returns whether it is new. */
  public boolean add(String node) {
    return told.putIfAbsent(node, announced) == null;
  }

  /** Removes a node, which is told nothing more. */
  public void remove(String node) {
    told.remove(node);
  }

  /** Returns whether a node is one of the receivers. */
  public boolean contains(String node) {
    return told.containsKey(node);
  }

  /** Returns the number of nodes. */
  public int size() {
    return told.size();
  }

  /** Calls an action for each node, now or in {@link #advance}. It must add or remove none. */
  public void announce(Consumer<String> tell) {
    if (isImmediate()) {
      told.keySet().forEach(tell);
    } else {
      waiting.add(new News(++announced, tell));
      if (waiting.size() > MAX_WAITING) {
        finish();
      }
    }
  }

  /** Returns whether {@link #announce} would tell all nodes within its call. */
  public boolean isImmediate() {
    return told.size() <= slices.few() && waiting.isEmpty();
  }

  /** Returns whether {@link #advance} has work to do. */
  public boolean isBusy() {
    return !waiting.isEmpty();
  }

  /** Tells a slice of the nodes that have waited longest. */
  public void advance() {
    for (int calls = 0; calls < slices.size() && !waiting.isEmpty(); ) {
      Map.Entry<String, Long> first = told.isEmpty() ? null : told.entrySet().iterator().next();
      if (first == null || first.getValue() >= waiting.element().number()) {
        waiting.remove();
      } else {
        calls += waiting.size();
        catchUp(first.getKey());
      }
    }
  }

  /** Tells one node its news now, because something is about to be sent that must follow them. */
  public void catchUp(String node) {
    Long last = waiting.isEmpty() ? null : told.remove(node);
    if (last != null) {
      told.put(node, announced);
      for (News news : waiting) {
        if (news.number() > last) {
          news.tell().accept(node);
        }
      }
    }
  }

  /** Tells all nodes their news now. */
  public void finish() {
    while (isBusy()) {
      advance();
    }
  }
}
