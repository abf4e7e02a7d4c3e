package dev.starling.spring.internal.caches;

import java.lang.System.Logger.Level;
import java.lang.ref.WeakReference;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;

/**
 * Removes from one cache what other instances have evicted, without making the caller wait.
 *
 * <p>While a cache loads a value, it blocks the removal of that key, of its neighbors in the hash
 * table, and of all keys at once. So a worker removes, and <b>a reader that comes before the worker
 * removes its key itself</b>. A value that is still being loaded is left to {@link EvictionTimes}.
 * Thread-safe.
 */
public final class Removals {
  /** If more keys wait, the cache is cleared. */
  public static final int MAX_KEYS = 10_000;

  private static final System.Logger LOG = System.getLogger("dev.starling.spring");
  private static final Object ALL = new Object();

  private final WeakReference<Cache> cache;
  private final Map<Object, Object> store;
  private final Executor workers;

  /** Each key, or {@link #ALL}, with the number of its last eviction. */
  private final Map<Object, Long> waiting = new LinkedHashMap<>();

  /** The keys that readers have removed since their last eviction. */
  private final Set<Object> settled = new HashSet<>();

  private long evictions;
  private volatile boolean working;

  Removals(WeakReference<Cache> cache, Map<Object, Object> store, Executor workers) {
    this.cache = cache;
    this.store = store;
    this.workers = workers;
  }

  /** Evicts a key; with null, all. */
  void add(@Nullable Object key) {
    synchronized (this) {
      if (key == null || waiting.size() >= MAX_KEYS) {
        waiting.clear();
        settled.clear();
        waiting.put(ALL, ++evictions);
      } else {
        settled.remove(key);
        waiting.put(key, ++evictions);
      }
      if (working) {
        return;
      }
      working = true;
    }
    workers.execute(this::work);
  }

  /** Called before each use of a key. */
  void settle(Object key) {
    long eviction = working ? dueEviction(key) : 0;
    if (eviction == 0) {
      return;
    }
    Object old = store.get(key);
    if (old != null) {
      store.remove(key, old);
    }
    synchronized (this) {
      if (dueEviction(key) == eviction && settled.size() < MAX_KEYS) {
        settled.add(key);
      }
    }
  }

  private synchronized long dueEviction(Object key) {
    return settled.contains(key)
        ? 0
        : Math.max(waiting.getOrDefault(key, 0L), waiting.getOrDefault(ALL, 0L));
  }

  private void work() {
    for (var due = next(null); due != null; due = next(due)) {
      try {
        LocalCaches.remove(cache.get(), ALL.equals(due.getKey()) ? null : due.getKey());
      } catch (RuntimeException e) {
        // The subclass has been named in a warning.
        LOG.log(Level.DEBUG, "a cache has refused an eviction, and is cleared", e);
        store.clear();
      }
    }
  }

  private synchronized Map.@Nullable Entry<Object, Long> next(
      Map.@Nullable Entry<Object, Long> done) {
    if (done != null) {
      waiting.remove(done.getKey(), done.getValue());
    }
    if (waiting.isEmpty()) {
      settled.clear();
      working = false;
      return null;
    }
    return Map.Entry.copyOf(waiting.entrySet().iterator().next());
  }
}
