package dev.starling.core.slice;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;

/** The sizes of the steps in which a node works through its leaves. */
public final class Slices {
  /** Up to this number, all are visited in one step, which is simpler and no slower. */
  public static final int FEW = 128;

  /** Of more than {@link #FEW}, one step visits this many. */
  public static final int SIZE = 64;

  private Slices() {}

  /** Removes the first {@link #SIZE} elements of a collection, and returns them. */
  public static <T> List<T> take(Collection<T> waiting) {
    List<T> slice = new ArrayList<>();
    for (Iterator<T> each = waiting.iterator(); slice.size() < SIZE && each.hasNext(); ) {
      slice.add(each.next());
      each.remove();
    }
    return slice;
  }
}
