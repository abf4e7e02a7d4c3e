package dev.starling.swarm.internal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A hash table that also keeps its keys sorted. Reading and replacing a value take constant time.
 * One thread at a time may change it, while any number read.
 */
final class TextTable<V> {
  private final Map<String, V> values = new ConcurrentHashMap<>(1);
  private volatile TextTree<Boolean> keys = TextTree.empty();

  @Nullable V get(String key) {
    return values.get(key);
  }

  /** Returns the current keys. The value of one may be gone by the time it is read. */
  TextTree<Boolean> keys() {
    return keys;
  }

  /** Sets the value of a key, or removes the key if it is null. Returns the previous value. */
  @Nullable V set(String key, @Nullable V value) {
    V before = value == null ? values.remove(key) : values.put(key, value);
    if ((before == null) != (value == null)) {
      keys = keys.with(key, value == null ? null : true);
    }
    return before;
  }

  V getOrAdd(String key, Supplier<V> create) {
    V value = values.get(key);
    if (value == null) {
      value = create.get();
      set(key, value);
    }
    return value;
  }

  /** Adds an entry that {@link #keys} includes only after {@link #sort}. */
  void load(String key, V value) {
    values.put(key, value);
  }

  void sort() {
    keys = TextTree.copyOf(values, value -> true);
  }
}
