package dev.starling.core.slice;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;

/**
 * The sizes of the steps in which a node works through its leaves. Simulations choose small ones,
 * so that a few leaves take the paths of a large fleet.
 *
 * @param few up to this number, all are visited in one step, which is simpler and no slower
 * @param size of more than {@code few}, one step visits this many
 */
public record Slices(int few, int size) {
  /** Those of each real node. */
  public static final Slices DEFAULT = new Slices(128, 64);

  /** Returns how many of so many nodes one step visits at most. */
  public int stepOf(int nodes) {
    return nodes > few ? size : few;
  }

  /** Removes the first {@link #size} elements of a collection, and returns them. */
  public <T> List<T> take(Collection<T> waiting) {
    List<T> slice = new ArrayList<>();
    for (Iterator<T> each = waiting.iterator(); slice.size() < size && each.hasNext(); ) {
      slice.add(each.next());
      each.remove();
    }
    return slice;
  }
}
