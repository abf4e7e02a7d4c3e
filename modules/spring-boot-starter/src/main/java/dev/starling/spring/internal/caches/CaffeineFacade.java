package dev.starling.spring.internal.caches;

import com.github.benmanes.caffeine.cache.AsyncCache;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.caffeine.CaffeineCache;

/** Gives a {@link CacheView} the class by which metrics and applications know Caffeine's caches. */
final class CaffeineFacade extends CaffeineCache implements CacheView.Facade {
  private final CacheView view;

  private CaffeineFacade(
      CacheView view,
      com.github.benmanes.caffeine.cache.Cache<Object, Object> store,
      boolean nulls) {
    super(view.getName(), store, nulls);
    this.view = view;
  }

  private CaffeineFacade(CacheView view, AsyncCache<Object, Object> store, boolean nulls) {
    super(view.getName(), store, nulls);
    this.view = view;
  }

  /** Returns what makes the facades of a cache; null if it is not Caffeine's. */
  static @Nullable Function<CacheView, Cache> maker(Cache cache) {
    if (!(cache instanceof CaffeineCache caffeine)) {
      return null;
    }
    boolean nulls = caffeine.isAllowNullValues();
    try {
      var store = caffeine.getAsyncCache();
      return view -> new CaffeineFacade(view, store, nulls);
    } catch (IllegalStateException notAsync) {
      var store = caffeine.getNativeCache();
      return view -> new CaffeineFacade(view, store, nulls);
    }
  }

  static Map<Object, Object> storeOf(Cache cache) {
    return ((CaffeineCache) cache).getNativeCache().asMap();
  }

  @Override
  public CacheView view() {
    return view;
  }

  @Override
  public @Nullable ValueWrapper get(Object key) {
    return view.get(key);
  }

  @Override
  public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
    return view.get(key, type);
  }

  @Override
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    return view.get(key, loader);
  }

  @Override
  public @Nullable CompletableFuture<?> retrieve(Object key) {
    return view.retrieve(key);
  }

  @Override
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    return view.retrieve(key, loader);
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    view.put(key, value);
  }

  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    return view.putIfAbsent(key, value);
  }

  @Override
  public void evict(Object key) {
    view.evict(key);
  }

  @Override
  public boolean evictIfPresent(Object key) {
    return view.evictIfPresent(key);
  }

  @Override
  public void clear() {
    view.clear();
  }

  @Override
  public boolean invalidate() {
    return view.invalidate();
  }
}
