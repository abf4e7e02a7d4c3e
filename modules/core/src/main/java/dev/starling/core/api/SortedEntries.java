package dev.starling.core.api;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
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
 *
 * <p>The shared state consists of these maps, so they use few objects. Text is kept as a {@code
 * String} and most integers as a {@code long}; their {@link Value} is created when it is read.
 */
abstract class SortedEntries implements Map<Value, Value>, Comparable<SortedEntries> {
  final MapKeys keySet;

  private SortedEntries(MapKeys keySet) {
    this.keySet = keySet;
  }

  /**
   * Creates a map of {@code keys[i]} to {@code values[i]}. May keep the keys, so the caller must
   * not change them.
   *
   * @throws IllegalArgumentException if there is a duplicate key
   */
  static SortedEntries of(Value[] keys, Value[] values) {
    MapKeys keySet = MapKeys.of(keys);
    return values.length == 1 && values[0] instanceof Value.Int only && ValueSize.isLong(only)
        ? new OneInteger(keySet, only.value().longValue())
        : new Listed(keySet, values);
  }

  /** Returns the value at a position in insertion order. */
  abstract Value value(int index);

  // The ValueSize of this map. Each write needs it several times on its way through a node.
  abstract long wireBytes();

  abstract long heapBytes();

  abstract int depth();

  abstract boolean hasInvalidText();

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
    return of(keys, values);
  }

  @Override
  public @Nullable Value get(@Nullable Object key) {
    int index = keySet.indexOf(key);
    return index < 0 ? null : value(index);
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return keySet.indexOf(key) >= 0;
  }

  @Override
  public int size() {
    return keySet.size();
  }

  @Override
  public Set<Value> keySet() {
    return keySet;
  }

  @Override
  public void forEach(BiConsumer<? super Value, ? super Value> action) {
    for (int i = 0; i < keySet.size(); i++) {
      action.accept(keySet.keys[i], value(i));
    }
  }

  /** Compares by size, then by the sorted keys, then by their values. */
  @Override
  public int compareTo(SortedEntries that) {
    int order = Integer.compare(keySet.size(), that.size());
    for (int i = 0; order == 0 && i < keySet.size(); i++) {
      order =
          ValueOrder.compare(keySet.keys[keySet.byKey[i]], that.keySet.keys[that.keySet.byKey[i]]);
    }
    for (int i = 0; order == 0 && i < keySet.size(); i++) {
      order = ValueOrder.compare(value(keySet.byKey[i]), that.value(that.keySet.byKey[i]));
    }
    return order;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof SortedEntries that ? compareTo(that) == 0 : general().equals(other));
  }

  @Override
  public int hashCode() {
    return entrySet().hashCode();
  }

  /** Implements the rare methods. As a superclass, it would add two fields to each map. */
  private Map<Value, Value> general() {
    return new AbstractMap<>() {
      @Override
      public Set<Entry<Value, Value>> entrySet() {
        return SortedEntries.this.entrySet();
      }
    };
  }

  @Override
  public boolean isEmpty() {
    return size() == 0;
  }

  @Override
  public boolean containsValue(@Nullable Object value) {
    return general().containsValue(value);
  }

  @Override
  public Collection<Value> values() {
    return general().values();
  }

  @Override
  public @Nullable Value put(Value key, Value value) {
    return general().put(key, value);
  }

  @Override
  public @Nullable Value remove(@Nullable Object key) {
    return general().remove(key);
  }

  @Override
  public void putAll(Map<? extends Value, ? extends Value> more) {
    general().putAll(more);
  }

  @Override
  public void clear() {
    general().clear();
  }

  @Override
  public String toString() {
    return general().toString();
  }

  @Override
  public Set<Entry<Value, Value>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public int size() {
        return keySet.size();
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
            return next < keySet.size();
          }

          @Override
          public Entry<Value, Value> next() {
            if (next >= keySet.size()) {
              throw new NoSuchElementException();
            }
            Entry<Value, Value> entry = Map.entry(keySet.keys[next], value(next));
            next++;
            return entry;
          }
        };
      }
    };
  }

  /** The form in which a number in a named map is stored. */
  private static final class OneInteger extends SortedEntries {
    private final long number;

    OneInteger(MapKeys keySet, long number) {
      super(keySet);
      this.number = number;
    }

    @Override
    Value value(int index) {
      return Value.of(number);
    }

    @Override
    long wireBytes() {
      return keySet.sizeWithoutValues.wireBytes + ValueSize.wireBytes(number);
    }

    @Override
    long heapBytes() {
      return keySet.sizeWithoutValues.heapBytes;
    }

    @Override
    int depth() {
      return keySet.sizeWithoutValues.depth;
    }

    @Override
    boolean hasInvalidText() {
      return keySet.sizeWithoutValues.invalidText;
    }
  }

  private static final class Listed extends SortedEntries {
    private static final int MAX_SHARED_LENGTH = 16;

    /** Each slot holds the last text that hashed to it, as in {@link MapKeys}. */
    private static final @Nullable String[] RECENT = new @Nullable String[1_024];

    /** An array of values as {@link #compact} returns them, or the only one. */
    private final Object values;

    private final int wireBytes;
    private final int heapBytes;
    private final short depth;
    private final boolean invalidText;

    Listed(MapKeys keySet, Value[] values) {
      super(keySet);
      ValueSize size = keySet.sizeWithoutValues.plusValues(values);
      this.values = values.length == 1 ? compact(values[0]) : compactAll(values);
      this.wireBytes = (int) Math.min(size.wireBytes, Integer.MAX_VALUE);
      this.heapBytes = (int) Math.min(size.heapBytes, Integer.MAX_VALUE);
      this.depth = (short) Math.min(size.depth, Short.MAX_VALUE);
      this.invalidText = size.invalidText;
    }

    private static Object[] compactAll(Value[] values) {
      Object[] all = new Object[values.length];
      for (int i = 0; i < all.length; i++) {
        all[i] = compact(values[i]);
      }
      return all;
    }

    private static Object compact(Value value) {
      if (value instanceof Value.Int integer && ValueSize.isLong(integer)) {
        return integer.value().longValue();
      }
      return value instanceof Value.Text text ? shared(text.value()) : value;
    }

    /** Many maps have the same short texts, such as the constants of an enum. */
    private static String shared(String text) {
      if (text.length() > MAX_SHARED_LENGTH) {
        return text;
      }
      int slot = Math.floorMod(text.hashCode(), RECENT.length);
      String recent = RECENT[slot];
      if (recent != null && recent.equals(text)) {
        return recent;
      }
      RECENT[slot] = text;
      return text;
    }

    @Override
    Value value(int index) {
      Object value = values instanceof Object[] all ? all[index] : values;
      if (value instanceof Long number) {
        return Value.of(number.longValue());
      }
      return value instanceof String text ? Value.of(text) : (Value) value;
    }

    @Override
    long wireBytes() {
      return wireBytes;
    }

    @Override
    long heapBytes() {
      return heapBytes;
    }

    @Override
    int depth() {
      return depth;
    }

    @Override
    boolean hasInvalidText() {
      return invalidText;
    }
  }
}
