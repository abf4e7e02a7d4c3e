package dev.starling.spring.internal.caches;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers when each thread has last missed a key. A program may put the value through another
 * {@link CacheView} than that of the miss, or share one view between its threads. Thread-safe.
 */
final class ThreadMisses {
  /** Later than any {@linkplain EvictionTimes time}. */
  static final long NONE = Long.MAX_VALUE;

  private static final int MAX_OF_THREAD = 256;

  /** By the hashes of cache and key, so that idle threads keep no objects of the application. */
  private final ThreadLocal<Map<Long, Long>> times = ThreadLocal.withInitial(LinkedHashMap::new);

  void add(String cache, Object key, long time) {
    Map<Long, Long> own = times.get();
    own.remove(id(cache, key));
    own.put(id(cache, key), time);
    if (own.size() > MAX_OF_THREAD) {
      own.remove(own.keySet().iterator().next());
    }
  }

  /** Returns the time of this thread's miss, and forgets it; {@link #NONE} if there was none. */
  long take(String cache, Object key) {
    Long time = times.get().remove(id(cache, key));
    return time == null ? NONE : time;
  }

  private static long id(String cache, Object key) {
    return ((long) cache.hashCode() << Integer.SIZE) | Integer.toUnsignedLong(key.hashCode());
  }
}
