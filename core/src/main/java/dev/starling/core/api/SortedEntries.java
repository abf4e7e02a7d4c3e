package dev.starling.core.api;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a {@link Value.Dictionary}. Iterates in insertion order, and finds keys by binary
 * search. A hash map would be unsafe here: peers can send thousands of keys with the same hash
 * code, which makes each look-up linear.
 */
final class SortedEntries extends AbstractMap<Value, Value> implements Comparable<SortedEntries> {
  private static final int FEW_KEYS = 16;

  private final Value[] keys;
  private final Value[] values;

  /** Indices into {@link #keys}, sorted by key. */
  private final int[] byKey;

  /**
   * Sizes in bytes, 0 until they are known. Each write is measured several times on its way through
   * a node. Threads may race, since all compute the same numbers.
   */
  int wireBytes;

  int heapBytes;

  /**
   * Creates a map of {@code keys[i]} to {@code values[i]}. Keeps both arrays, so the caller must
   * not change them.
   *
   * @throws IllegalArgumentException if there is a duplicate key
   */
  SortedEntries(Value[] keys, Value[] values) {
    this.keys = keys;
    this.values = values;
    this.byKey = keys.length <= FEW_KEYS ? sortFew(keys) : sortMany(keys);
    for (int i = 1; i < byKey.length; i++) {
      if (ValueOrder.compare(keys[byKey[i - 1]], keys[byKey[i]]) == 0) {
        throw new IllegalArgumentException("a map has a key twice: " + abridged(keys[byKey[i]]));
      }
    }
  }

  /** Sorts by insertion, which takes one pass if the keys arrive in order. */
  private static int[] sortFew(Value[] keys) {
    int[] order = new int[keys.length];
    for (int next = 0; next < keys.length; next++) {
      int at = next;
      for (; at > 0 && ValueOrder.compare(keys[order[at - 1]], keys[next]) > 0; at--) {
        order[at] = order[at - 1];
      }
      order[at] = next;
    }
    return order;
  }

  private static int[] sortMany(Value[] keys) {
    return IntStream.range(0, keys.length)
        .boxed()
        .sorted(Comparator.comparing(index -> keys[index], ValueOrder::compare))
        .mapToInt(Integer::intValue)
        .toArray();
  }

  Value keyAt(int index) {
    return keys[index];
  }

  Value valueAt(int index) {
    return values[index];
  }

  static SortedEntries copyOf(Map<Value, Value> entries) {
    if (entries instanceof SortedEntries same) {
      return same;
    }
    Value[] keys = new Value[entries.size()];
    Value[] values = new Value[keys.length];
    int next = 0;
    for (Entry<Value, Value> entry : entries.entrySet()) {
      keys[next] = Objects.requireNonNull(entry.getKey(), "a key is null");
      values[next++] = Objects.requireNonNull(entry.getValue(), "a value is null");
    }
    return new SortedEntries(keys, values);
  }

  private static String abridged(Value key) {
    String text = key.toString();
    return text.length() <= 100 ? text : text.substring(0, 100) + "…";
  }

  private int indexOf(@Nullable Object key) {
    if (!(key instanceof Value wanted)) {
      return -1;
    }
    int low = 0;
    int high = byKey.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = ValueOrder.compare(keys[byKey[middle]], wanted);
      if (order == 0) {
        return byKey[middle];
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  @Override
  public @Nullable Value get(@Nullable Object key) {
    int index = indexOf(key);
    return index < 0 ? null : values[index];
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return indexOf(key) >= 0;
  }

  @Override
  public int size() {
    return keys.length;
  }

  /** Compares by size, then by the sorted keys, then by their values. */
  @Override
  public int compareTo(SortedEntries that) {
    int order = Integer.compare(keys.length, that.keys.length);
    for (int i = 0; order == 0 && i < keys.length; i++) {
      order = ValueOrder.compare(keys[byKey[i]], that.keys[that.byKey[i]]);
    }
    for (int i = 0; order == 0 && i < keys.length; i++) {
      order = ValueOrder.compare(values[byKey[i]], that.values[that.byKey[i]]);
    }
    return order;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof SortedEntries that ? compareTo(that) == 0 : super.equals(other));
  }

  @Override
  public int hashCode() {
    return super.hashCode();
  }

  @Override
  public Set<Entry<Value, Value>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public int size() {
        return keys.length;
      }

      @Override
      public boolean contains(@Nullable Object entry) {
        return entry instanceof Entry<?, ?> wanted
            && wanted.getValue() != null
            && wanted.getValue().equals(get(wanted.getKey()));
      }

      @Override
      public Iterator<Entry<Value, Value>> iterator() {
        return new Iterator<>() {
          private int next;

          @Override
          public boolean hasNext() {
            return next < keys.length;
          }

          @Override
          public Entry<Value, Value> next() {
            if (next >= keys.length) {
              throw new NoSuchElementException();
            }
            Entry<Value, Value> entry = Map.entry(keys[next], values[next]);
            next++;
            return entry;
          }
        };
      }
    };
  }
}
