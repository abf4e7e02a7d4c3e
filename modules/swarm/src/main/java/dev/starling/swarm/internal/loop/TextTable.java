package dev.starling.swarm.internal.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A hash table that also lists its keys in order. Reading and changing an entry take constant time.
 * One thread at a time may change it, while any number read.
 *
 * <p>The reader that asks for the order sorts the keys that have come or gone since the last one
 * did. So a large transfer does not hold up the event loop, and a table that nobody lists is never
 * sorted.
 */
final class TextTable<V> {
  /** With more changed keys than this and a quarter of the table, sorting all keys is faster. */
  private static final int FEW = 64;

  private final Map<String, V> values = new ConcurrentHashMap<>(1);
  private final Object sorting = new Object();
  private volatile int size;
  private volatile TextTree<Boolean> keys = TextTree.empty();
  private volatile boolean sorted = true;

  /**
   * The keys that {@link #keys} may show wrongly; null if there are many. Guarded by this object.
   */
  private @Nullable List<String> changed = new ArrayList<>(0);

  @Nullable V get(String key) {
    return values.get(key);
  }

  int size() {
    return size;
  }

  /** Returns the current keys. The value of one may be gone by the time it is read. */
  TextTree<Boolean> keys() {
    if (!sorted) {
      sort();
    }
    return keys;
  }

  private void sort() {
    synchronized (sorting) {
      List<String> due = takeChanged();
      TextTree<Boolean> next = due == null ? TextTree.copyOf(values, value -> true) : keys;
      for (String key : due == null ? List.<String>of() : due) {
        next = next.with(key, values.containsKey(key) ? true : null);
      }
      setKeys(next);
    }
  }

  private synchronized @Nullable List<String> takeChanged() {
    List<String> due = changed;
    changed = new ArrayList<>(0);
    return due;
  }

  private synchronized void setKeys(TextTree<Boolean> next) {
    keys = next;
    sorted = changed != null && changed.isEmpty();
  }

  /** Sets the value of a key, or removes the key if it is null. Returns the previous value. */
  @Nullable V set(String key, @Nullable V value) {
    V before = value == null ? values.remove(key) : values.put(key, value);
    if ((before == null) != (value == null)) {
      keyChanged(key);
    }
    return before;
  }

  private synchronized void keyChanged(String key) {
    size = values.size();
    sorted = false;
    if (changed != null && changed.size() < FEW + keys.size() / 4) {
      changed.add(key);
    } else {
      changed = null;
    }
  }

  V getOrAdd(String key, Supplier<V> create) {
    V value = values.get(key);
    if (value == null) {
      value = create.get();
      set(key, value);
    }
    return value;
  }
}
