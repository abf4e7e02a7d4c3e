package dev.starling.spring.internal.caches;

import dev.starling.spring.internal.support.EvictionClock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Remembers when keys were last evicted, so that a value that was read earlier is not cached.
 *
 * <p>Time counts the evictions in this process. Keys share a fixed number of slots, so a key can
 * look evicted although it was not, but never the reverse. An eviction is noted here before it
 * reaches the cache, and a writer looks here after it has written: one of them removes an old
 * value. Thread-safe.
 */
final class EvictionTimes {
  /** A time since which each key counts as evicted. */
  static final long TOO_EARLY = -1;

  private static final int SLOTS = 8_192;

  private final AtomicLongArray slots = new AtomicLongArray(SLOTS);
  private final AtomicLong all = new AtomicLong();

  void evictAll() {
    all.accumulateAndGet(EvictionClock.tick(), Math::max);
  }

  /** Notes an eviction; with a null key, of the whole cache. */
  void evict(String cache, @Nullable Object key) {
    slots.accumulateAndGet(slot(cache, key), EvictionClock.tick(), Math::max);
  }

  /**
   * Notes an eviction for a new value that was current at {@code since}. Returns the time at which
   * it is current now, or {@link #TOO_EARLY} if another eviction has come between.
   */
  long replace(String cache, Object key, long since) {
    long time = EvictionClock.tick();
    long before = slots.getAndAccumulate(slot(cache, key), time, Math::max);
    return before > since || isCleared(cache, since) ? TOO_EARLY : time;
  }

  boolean isEvicted(String cache, Object key, long since) {
    return since != EvictionClock.now()
        && (slots.get(slot(cache, key)) > since || isCleared(cache, since));
  }

  private boolean isCleared(String cache, long since) {
    return all.get() > since || slots.get(slot(cache, null)) > since;
  }

  private static int slot(String cache, @Nullable Object key) {
    int hash = 31 * cache.hashCode() + (key == null ? 0x5bd1e995 : key.hashCode());
    return (hash ^ (hash >>> 16)) & (SLOTS - 1);
  }
}
