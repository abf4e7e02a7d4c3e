package dev.starling.spring.internal.caches;

import dev.starling.spring.internal.support.StartingThread;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.springframework.cache.Cache;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Warns of the ways in which one cache does not go with shared evictions. Thread-safe. */
public final class CacheWarnings {
  /** So many changes before the first read are taken for a warm-up. */
  public static final int WARM_UP_PUTS = 100;

  private static final System.Logger LOG = System.getLogger("dev.starling.spring");
  private static final Set<String> KEYED = Set.of("lookup", "get", "put", "evict", "clear");

  private final String name;
  private final AtomicInteger puts = new AtomicInteger();
  private volatile boolean wasRead;

  CacheWarnings(String name) {
    this.name = name;
  }

  /** A subclass may add something of the calling thread to its keys, which does not travel. */
  static void checkClass(Cache cache) {
    if (Stream.of(ReflectionUtils.getAllDeclaredMethods(ClassUtils.getUserClass(cache)))
        .filter(method -> KEYED.contains(method.getName()))
        .anyMatch(
            method -> !method.getDeclaringClass().getName().startsWith("org.springframework."))) {
      LOG.log(
          Level.WARNING,
          "the cache {0} and others of the class {1} handle keys in their own way. If that depends"
              + " on the thread, as a tenant does, other instances keep old values. Make the tenant"
              + " a part of the key, or list the cache in {2}",
          cache.getName(),
          cache.getClass().getName(),
          CacheSettings.EXEMPT);
    }
  }

  void handleRead() {
    if (!wasRead) {
      wasRead = true;
    }
  }

  void handleUpdate() {
    if (puts.get() >= WARM_UP_PUTS) {
      return;
    }
    if ((puts.incrementAndGet() == WARM_UP_PUTS && !wasRead) || StartingThread.isCurrent()) {
      puts.set(WARM_UP_PUTS);
      LOG.log(
          Level.WARNING,
          "the cache {0} seems to be warmed up with @CachePut or put, which empties the caches of"
              + " the other instances. Use @Cacheable or putIfAbsent, or list the cache in {1}",
          name,
          CacheSettings.EXEMPT);
    }
  }
}
