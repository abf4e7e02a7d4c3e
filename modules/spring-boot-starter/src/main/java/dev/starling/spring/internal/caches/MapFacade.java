package dev.starling.spring.internal.caches;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.concurrent.ConcurrentMapCache;

/** Gives a {@link CacheView} the class of the caches that Spring has without a library. */
public final class MapFacade extends ConcurrentMapCache implements CacheView.Facade {
  private final CacheView view;

  private MapFacade(CacheView view, ConcurrentMap<Object, Object> store, boolean nulls) {
    super(view.getName(), store, nulls);
    this.view = view;
  }

  /** Returns what makes the facades of a cache; null if it is no map. */
  static @Nullable Function<CacheView, Cache> maker(Cache cache) {
    if (!(cache instanceof ConcurrentMapCache map)) {
      return null;
    }
    var store = map.getNativeCache();
    boolean nulls = map.isAllowNullValues();
    return view -> new MapFacade(view, store, nulls);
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
