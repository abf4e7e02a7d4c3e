package dev.starling.spring.internal.caches;

import java.lang.System.Logger.Level;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.support.NoOpCache;
import org.springframework.cache.transaction.TransactionAwareCacheDecorator;
import org.springframework.util.ClassUtils;

/** The caches of this instance that follow the evictions of the others. Thread-safe. */
public final class LocalCaches {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");
  private static final int MAX_WARNINGS = 64;
  private static final boolean HAS_CAFFEINE = has("com.github.benmanes.caffeine.cache.Cache");
  private static final boolean HAS_SUPPORT =
      has("org.springframework.cache.caffeine.CaffeineCache");
  private static final boolean HAS_DECORATOR =
      HAS_SUPPORT && has("org.springframework.transaction.TransactionManager");

  /** Weak, because a manager can replace its caches. */
  record Known(
      WeakReference<Cache> cache,
      Function<CacheView, Cache> facade,
      Removals removals,
      CacheWarnings warnings) {}

  final EvictionTimes times = new EvictionTimes();
  public final CacheKeys keys = new CacheKeys();
  final ThreadMisses misses = new ThreadMisses();

  /** The changes that the others learn of when their transaction ends. */
  final LongAdder uncommitted = new LongAdder();

  private final BiConsumer<String, List<String>> others;
  private final Set<String> exempt;
  private final Executor workers;
  private final Map<String, List<Known>> byName = new ConcurrentHashMap<>();
  private final Set<Class<?>> reported = ConcurrentHashMap.newKeySet();
  private final Set<String> filledByPut = ConcurrentHashMap.newKeySet();

  /**
   * Creates the caches.
   *
   * @param others gets the name of a cache and the {@linkplain CacheKeys words} of an evicted key
   * @param exempt the names of the caches that stay as they are
   * @param workers remove what other instances have evicted
   */
  public LocalCaches(
      BiConsumer<String, List<String>> others, Set<String> exempt, Executor workers) {
    this.others = others;
    this.exempt = exempt;
    this.workers = workers;
  }

  /** Creates caches from which the caller of {@link #evict} removes. */
  public LocalCaches(BiConsumer<String, List<String>> others) {
    this(others, Set.of(), Runnable::run);
  }

  private static boolean has(String type) {
    return ClassUtils.isPresent(type, LocalCaches.class.getClassLoader());
  }

  /** Returns a new view of a local cache. Any other, such as that of Redis, stays as it is. */
  public Cache view(Cache cache) {
    Cache target = cache;
    boolean fillsAfterCommit = false;
    while (true) {
      if (target instanceof CacheView.Facade facade) {
        fillsAfterCommit |= facade.view().fillsAfterCommit;
        target = facade.view().target;
      } else if (HAS_DECORATOR && target instanceof TransactionAwareCacheDecorator decorator) {
        // It would delay a put beyond the check whether the value is too old.
        fillsAfterCommit = true;
        target = decorator.getTargetCache();
      } else {
        Known known = exempt.contains(target.getName()) ? null : know(target);
        return known == null
            ? cache
            : known.facade().apply(new CacheView(this, known, target, fillsAfterCommit));
      }
    }
  }

  private @Nullable Known know(Cache target) {
    for (Known known : byName.getOrDefault(target.getName(), List.of())) {
      if (known.cache().refersTo(target)) {
        return known;
      }
    }
    Function<CacheView, Cache> facade = MapFacade.maker(target);
    if (facade == null && HAS_CAFFEINE && HAS_SUPPORT) {
      facade = CaffeineFacade.maker(target);
    }
    if (facade != null) {
      return add(target, facade);
    } else if (!(target instanceof NoOpCache) && reported.add(target.getClass())) {
      LOG.log(
          Level.WARNING,
          "{0} has no effect on the cache {1} and others of the class {2}; it works for"
              + " CaffeineCache and ConcurrentMapCache",
          CacheSettings.SWITCH,
          target.getName(),
          target.getClass().getName());
    }
    return null;
  }

  private Known add(Cache target, Function<CacheView, Cache> facade) {
    if (reported.add(target.getClass())) {
      CacheWarnings.checkClass(target);
    }
    WeakReference<Cache> cache = new WeakReference<>(target);
    Map<Object, Object> store =
        target instanceof ConcurrentMapCache map
            ? map.getNativeCache()
            : CaffeineFacade.storeOf(target);
    Known added =
        new Known(
            cache,
            facade,
            new Removals(cache, store, workers),
            new CacheWarnings(target.getName()));
    List<Known> named =
        byName.computeIfAbsent(target.getName(), any -> new CopyOnWriteArrayList<>());
    named.removeIf(known -> known.cache().refersTo(null));
    named.add(added);
    return added;
  }

  /** Instances that fill a cache with {@code put} evict each other's values again and again. */
  void warnOfPutAfterMiss(String cache) {
    if (filledByPut.size() < MAX_WARNINGS && filledByPut.add(cache)) {
      LOG.log(
          Level.WARNING,
          "a put into the cache {0} follows a miss, and evicts the key on all other instances; if"
              + " the value has not changed, use putIfAbsent or get(key, loader)",
          cache);
    }
  }

  /** Has the other instances evict a key; with null, the whole cache. */
  void tellOthers(String cache, @Nullable Object key) {
    others.accept(cache, key == null ? List.of() : keys.write(cache, key));
  }

  /** Evicts on this instance only. Clears the cache if the words are no key here. */
  public void evict(String cache, List<String> words) {
    Object key = keys.read(words);
    times.evict(cache, key);
    byName.getOrDefault(cache, List.of()).forEach(known -> known.removals().add(key));
  }

  /** Clears all caches on this instance only. */
  public void clear() {
    times.evictAll();
    byName.values().forEach(named -> named.forEach(known -> known.removals().add(null)));
  }

  static void remove(@Nullable Cache cache, @Nullable Object key) {
    if (cache != null && key != null) {
      cache.evict(key);
    } else if (cache != null) {
      cache.clear();
    }
  }
}
