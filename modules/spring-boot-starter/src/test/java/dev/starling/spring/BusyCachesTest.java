package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.starling.spring.internal.caches.CacheWarnings;
import dev.starling.spring.internal.caches.LocalCaches;
import dev.starling.spring.internal.caches.Removals;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Evictions of other instances beside loads, subclasses and warm-ups. */
@Tag("full")
class BusyCachesTest {
  @RegisterExtension final Warnings warnings = new Warnings();

  private final List<String> sent = new CopyOnWriteArrayList<>();
  private final List<Runnable> workers = new ArrayList<>();
  private final LocalCaches caches =
      new LocalCaches((cache, key) -> sent.add(cache), Set.of("own"), workers::add);
  private final CaffeineCacheManager manager = new CaffeineCacheManager();

  private Cache store(String name) {
    return Objects.requireNonNull(manager.getCache(name));
  }

  private void evict(String cache, Object key) {
    caches.evict(cache, caches.keys.write(cache, key));
  }

  @Test
  void aSlowLoadHoldsUpNoEviction() {
    Cache reports = caches.view(store("reports"));
    Cache prices = caches.view(store("prices"));
    List.of(2, 3).forEach(key -> reports.putIfAbsent(key, "old"));
    prices.putIfAbsent(1, "old");
    Runnable meanwhile =
        () -> {
          evict("reports", 1);
          evict("reports", 2);
          evict("prices", 1);
          workers.forEach(work -> new Thread(work).start());
          assertNull(reports.get(1));
          assertNull(reports.get(2));
          assertNotNull(reports.get(3));
          await("the price is gone", () -> store("prices").get(1) == null);
          caches.clear();
          assertNull(reports.get(3));
        };
    reports.get(
        1,
        () -> {
          CompletableFuture.runAsync(meanwhile, task -> new Thread(task).start())
              .get(90, TimeUnit.SECONDS);
          return "old";
        });
    assertNull(reports.get(1));
  }

  @Test
  void aCacheWhoseWorkerWaitsKeepsNewValuesUntilTheirEviction() {
    Cache prices = caches.view(store("prices"));
    prices.putIfAbsent(1, "old");
    caches.clear();
    assertEquals("new", prices.get(1, () -> "new"));
    assertEquals("new", prices.get(1, () -> "loaded again"));
    evict("prices", 1);
    assertNull(prices.putIfAbsent(1, "newer"));
  }

  @Test
  void tooManyWaitingKeysClearTheCache() {
    Cache prices = caches.view(store("prices"));
    prices.putIfAbsent("tea", "old");
    IntStream.range(0, Removals.MAX_KEYS).forEach(key -> evict("prices", key));
    assertNotNull(store("prices").get("tea"));
    evict("prices", -1);
    assertEquals(1, workers.size());
    workers.get(0).run();
    assertNull(store("prices").get("tea"));
  }

  @Test
  void aSubclassWithItsOwnKeysIsNamed() {
    var entries = ((CaffeineCache) store("any")).getNativeCache();
    Cache tenants =
        new CaffeineCache("tenants", entries) {
          @Override
          public void evict(Object key) {
            throw new IllegalStateException("this thread has no tenant");
          }
        };
    Cache view = caches.view(tenants);
    assertEquals(1, warnings.with("the cache tenants and others").size());
    view.putIfAbsent("acme:1", "old");
    evict("tenants", 1);
    workers.get(0).run();
    assertNull(view.get("acme:1"));

    caches.view(new CaffeineCache("plain", entries) {});
    assertEquals(List.of(), warnings.with("the cache plain"));
  }

  @Test
  void aWarmUpIsNamedUnlessItsCacheIsExempt() {
    try (var context = new AnnotationConfigApplicationContext()) {
      context.addBeanFactoryPostProcessor(
          any -> List.of("early", "own").forEach(name -> caches.view(store(name)).put(1, "warm")));
      context.refresh();
    }
    assertEquals(List.of("early"), sent);
    assertNull(caches.view(store("used")).get("tea"));
    for (int key = 0; key < 2 * CacheWarnings.WARM_UP_PUTS; key++) {
      caches.view(store("bulk")).put(key, "warm");
      caches.view(store("used")).put(key, "changed");
    }
    assertEquals(
        List.of(1, 1, 0, 0),
        Stream.of("early", "bulk", "used", "own")
            .map(name -> warnings.with(name + " seems to be warmed").size())
            .toList());
  }
}
