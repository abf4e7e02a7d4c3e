package dev.starling.core.api;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a {@link Value.Dictionary}. Iterates in insertion order, and finds keys by binary
 * search. A hash map would be unsafe here: peers can send thousands of keys with the same hash
 * code, which makes each look-up linear.
 */
final class SortedEntries extends AbstractMap<Value, Value> implements Comparable<SortedEntries> {
  private final MapKeys keySet;
  private final Value[] values;

  // The ValueSize of this map. Each write needs it several times on its way through a node.
  final int wireBytes;
  final int heapBytes;
  final short depth;
  final boolean invalidText;

  /**
   * Creates a map of {@code keys[i]} to {@code values[i]}. Keeps both arrays, so the caller must
   * not change them.
   *
   * @throws IllegalArgumentException if there is a duplicate key
   */
  SortedEntries(Value[] keys, Value[] values) {
    this.keySet = MapKeys.of(keys);
    this.values = values;
    ValueSize size = keySet.sizeWithoutValues.plus(values);
    this.wireBytes = (int) Math.min(size.wireBytes, Integer.MAX_VALUE);
    this.heapBytes = (int) Math.min(size.heapBytes, Integer.MAX_VALUE);
    this.depth = (short) Math.min(size.depth, Short.MAX_VALUE);
    this.invalidText = size.invalidText;
  }

  static SortedEntries copyOf(Map<Value, Value> entries) {
    if (entries instanceof SortedEntries same) {
      return same;
    }
    Value[] keys = new Value[entries.size()];
    Value[] values = new Value[keys.length];
    int next = 0;
    for (Entry<Value, Value> entry : entries.entrySet()) {
      keys[next] = entry.getKey();
      values[next++] = entry.getValue();
    }
    return new SortedEntries(keys, values);
  }

  @Override
  public @Nullable Value get(@Nullable Object key) {
    int index = keySet.indexOf(key);
    return index < 0 ? null : values[index];
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return keySet.indexOf(key) >= 0;
  }

  @Override
  public int size() {
    return values.length;
  }

  @Override
  public Set<Value> keySet() {
    return keySet;
  }

  @Override
  public void forEach(BiConsumer<? super Value, ? super Value> action) {
    for (int i = 0; i < values.length; i++) {
      action.accept(keySet.keys[i], values[i]);
    }
  }

  /** Compares by size, then by the sorted keys, then by their values. */
  @Override
  public int compareTo(SortedEntries that) {
    int order = Integer.compare(values.length, that.values.length);
    for (int i = 0; order == 0 && i < values.length; i++) {
      order =
          ValueOrder.compare(keySet.keys[keySet.byKey[i]], that.keySet.keys[that.keySet.byKey[i]]);
    }
    for (int i = 0; order == 0 && i < values.length; i++) {
      order = ValueOrder.compare(values[keySet.byKey[i]], that.values[that.keySet.byKey[i]]);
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
        return values.length;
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
            return next < values.length;
          }

          @Override
          public Entry<Value, Value> next() {
            if (next >= values.length) {
              throw new NoSuchElementException();
            }
            Entry<Value, Value> entry = Map.entry(keySet.keys[next], values[next]);
            next++;
            return entry;
          }
        };
      }
    };
  }
}
