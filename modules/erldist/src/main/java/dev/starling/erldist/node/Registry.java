package dev.starling.erldist.node;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Names and what is registered under them, up to {@link NodeLimits#maxRegistrations}. Thread-safe;
 * only changes take a lock.
 */
final class Registry<K, V> {
  private final int limit;
  private final Map<K, V> entries = new ConcurrentHashMap<>();

  Registry(int limit) {
    this.limit = limit;
  }

  @Nullable V get(K key) {
    return entries.get(key);
  }

  /** Returns a view that may change while it is read. */
  Set<Map.Entry<K, V>> entries() {
    return entries.entrySet();
  }

  /**
   * Adds or replaces an entry.
   *
   * @throws LimitExceededException if the key is new and the registry is full
   */
  synchronized void put(K key, V value) {
    if (entries.size() >= limit && !entries.containsKey(key)) {
      throw new LimitExceededException("maxRegistrations", limit);
    }
    entries.put(key, value);
  }

  /**
   * Adds an entry unless the key exists. Returns whether it was added.
   *
   * @throws LimitExceededException if the key is new and the registry is full
   */
  synchronized boolean putIfAbsent(K key, V value) {
    if (entries.containsKey(key)) {
      return false;
    }
    put(key, value);
    return true;
  }

  /** Removes an entry if its value is the same object as {@code value}. */
  synchronized boolean remove(K key, V value) {
    return entries.get(key) == value && entries.remove(key) != null;
  }
}
