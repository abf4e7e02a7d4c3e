package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.spring.internal.caches.LocalCaches;
import dev.starling.spring.internal.support.Transaction;
import dev.starling.spring.internal.support.TransactionWatch;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.cache.support.NoOpCache;
import org.springframework.cache.transaction.TransactionAwareCacheDecorator;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The caches of two instances, whose evictions reach each other at once, in chosen orders. */
class CacheViewTest {
  static class Prices {
    @Cacheable(cacheNames = "prices", key = "#key", unless = "#result == 'unknown'")
    public String read(Object key, Supplier<String> source) {
      return source.get();
    }

    @Cacheable(cacheNames = "prices", key = "#key", sync = true)
    public String readOnce(Object key, Supplier<String> source) {
      return source.get();
    }

    @Cacheable(cacheNames = "prices", key = "#key")
    public CompletableFuture<String> readLater(Object key, CompletableFuture<String> source) {
      return source;
    }

    @CachePut(cacheNames = "prices", key = "#key")
    public String write(Object key, Supplier<String> source) {
      return source.get();
    }

    @CacheEvict(cacheNames = "prices", key = "#key")
    public void evict(Object key) {}

    @CacheEvict(cacheNames = "prices", allEntries = true)
    public void clear() {}
  }

  private final class Instance {
    final LocalCaches caches = new LocalCaches(this::send);
    final Cache store;
    final Prices prices;

    Instance() {
      CaffeineCacheManager manager = new CaffeineCacheManager();
      manager.setAsyncCacheMode(true);
      store = Objects.requireNonNull(manager.getCache("prices"));
      CacheInterceptor caching = new CacheInterceptor();
      caching.setCacheOperationSource(new AnnotationCacheOperationSource());
      caching.setCacheResolver(call -> List.of(cache()));
      caching.afterSingletonsInstantiated();
      ProxyFactory proxy = new ProxyFactory(new Prices());
      proxy.addAdvice(caching);
      prices = (Prices) proxy.getProxy();
    }

    Cache cache() {
      return caches.view(store);
    }

    void send(String cache, List<String> key) {
      (this == a ? b : a).caches.evict(cache, key);
    }

    @Nullable String cached(Object key) {
      return store.get(key, String.class);
    }
  }

  @RegisterExtension final Warnings warnings = new Warnings();
  private final Instance a = new Instance();
  private final Instance b = new Instance();
  private final TransactionTemplate transaction = transaction();

  private static TransactionTemplate transaction() {
    FakeTransactions manager = new FakeTransactions();
    new TransactionWatch(Transaction::current).postProcessBeforeInitialization(manager, "manager");
    return new TransactionTemplate(manager);
  }

  private static void elsewhere(Runnable work) {
    CompletableFuture.runAsync(work, task -> new Thread(task).start()).join();
  }

  /** A source whose value is old when it arrives. */
  private static Supplier<String> overtakenBy(Runnable change) {
    return () -> {
      elsewhere(change);
      return "old";
    };
  }

  private void fillBoth(Object key) {
    a.prices.read(key, () -> "old");
    b.prices.read(key, () -> "old");
  }

  @Test
  void fillsStayLocalAndChangesReachTheOther() {
    fillBoth(1);
    fillBoth(2);
    b.prices.readOnce(3, () -> "old");
    a.prices.readLater(3, CompletableFuture.supplyAsync(() -> "old")).join();
    assertEquals("old old old", a.cached(1) + " " + a.cached(3) + " " + b.cached(3));

    a.prices.write(1, () -> "new");
    assertEquals("new null old", a.cached(1) + " " + b.cached(1) + " " + b.cached(2));
    a.prices.evict(2);
    assertEquals("null null old", a.cached(2) + " " + b.cached(2) + " " + b.cached(3));
    b.prices.clear();
    assertNull(a.cached(1));
  }

  @Test
  void aPutAfterAMissIsAChangeUnlessSpringFills() {
    b.prices.read(1, () -> "old");
    a.prices.read(1, () -> "unknown");
    a.prices.write(1, () -> "new");
    assertNull(b.cached(1));

    b.prices.read(2, () -> "old");
    Cache own = a.cache();
    assertNull(own.get(2));
    own.put(2, "new");
    assertEquals("new null", a.cached(2) + " " + b.cached(2));
    b.cache().putIfAbsent(2, "new");
    assertEquals("new new", a.cached(2) + " " + b.cached(2));
  }

  @Test
  void aValueThatWasReadBeforeAnEvictionIsNotCached() {
    a.prices.read(1, overtakenBy(() -> b.prices.evict(1)));
    assertNull(a.cached(1));
    a.prices.read(1, overtakenBy(b.prices::clear));
    assertNull(a.cached(1));
    a.prices.read(1, overtakenBy(a.caches::clear));
    assertNull(a.cached(1));
    a.prices.write(1, overtakenBy(() -> b.prices.write(1, () -> "new")));
    assertNull(a.cached(1));

    CompletableFuture<String> slow = new CompletableFuture<>();
    CompletableFuture<String> read = a.prices.readLater(1, slow);
    b.prices.evict(1);
    slow.complete("old");
    assertEquals("old null", read.join() + " " + a.cached(1));

    a.prices.read(1, overtakenBy(() -> b.prices.evict(2)));
    assertEquals("old", a.cached(1));
  }

  @Test
  void norIsOneThatTheProgramPutsItself() {
    assertNull(a.cache().get(1));
    elsewhere(() -> b.prices.evict(1));
    a.cache().put(1, "old");
    assertNull(a.cached(1), "with a cache from the manager for each call");

    Cache shared = a.cache();
    assertNull(shared.get(2));
    assertNull(shared.get(3));
    elsewhere(() -> {
      List.of(2, 3).forEach(b.prices::evict);
      assertNull(shared.get(3));
    });
    shared.putIfAbsent(2, "old");
    shared.put(3, "old");
    assertEquals("null null", a.cached(2) + " " + a.cached(3), "with one that threads share");

    assertNull(shared.get(3));
    shared.put(3, "new");
    assertEquals("new", a.cached(3));
    assertFalse(warnings.with("putIfAbsent").isEmpty());
  }

  @Test
  void aTransactionReadsTheStateOfItsBeginning() {
    transaction.executeWithoutResult(status -> {
      elsewhere(() -> b.prices.evict(1));
      a.prices.read(1, () -> "old");
      assertNull(a.cached(1));
      a.prices.readOnce(1, () -> "old");
      assertNull(a.cached(1));
    });
  }

  @Test
  void othersEvictAfterTheCommit() {
    fillBoth(1);
    fillBoth(2);
    transaction.executeWithoutResult(status -> {
      a.prices.evict(1);
      a.prices.write(2, () -> "new");
      assertEquals("new", a.prices.read(1, () -> "new"), "it reads its own write");
      assertEquals("null null", a.cached(1) + " " + a.cached(2), "which no other thread sees");
      assertEquals("old old", b.cached(1) + " " + b.cached(2));
      elsewhere(() -> List.of(1, 2).forEach(key -> a.prices.read(key, () -> "old")));
    });
    assertEquals("null new", a.cached(1) + " " + a.cached(2));
    assertEquals("null null", b.cached(1) + " " + b.cached(2));
  }

  @Test
  void aRollbackReachesOthersOnlyIfAnInnerTransactionMayHaveCommitted() {
    fillBoth(1);
    transaction.executeWithoutResult(status -> {
      a.prices.write(1, () -> "new");
      status.setRollbackOnly();
    });
    assertEquals("null old", a.cached(1) + " " + b.cached(1));

    var inner =
        new TransactionTemplate(Objects.requireNonNull(transaction.getTransactionManager()));
    inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    transaction.executeWithoutResult(status -> {
      a.prices.write(1, () -> Objects.requireNonNull(inner.execute(any -> "new")));
      status.setRollbackOnly();
    });
    assertEquals("null null", a.cached(1) + " " + b.cached(1));
  }

  @Test
  void aTransactionWithinTheEndOfAnotherHasItsOwnOutcome() {
    fillBoth(1);
    var inner =
        new TransactionTemplate(Objects.requireNonNull(transaction.getTransactionManager()));
    inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    TransactionSynchronization early =
        new TransactionSynchronization() {
          @Override
          public int getOrder() {
            return 0;
          }

          @Override
          public void afterCompletion(int status) {
            inner.executeWithoutResult(any -> a.prices.evict(1));
          }
        };
    transaction.executeWithoutResult(status -> {
      TransactionSynchronizationManager.registerSynchronization(early);
      status.setRollbackOnly();
    });
    assertNull(b.cached(1));
  }

  @Test
  void aTransactionAwareCacheStillFillsAfterTheCommit() {
    CacheInterceptor caching = new CacheInterceptor();
    caching.setCacheOperationSource(new AnnotationCacheOperationSource());
    caching.setCacheResolver(
        call -> List.of(a.caches.view(new TransactionAwareCacheDecorator(a.cache()))));
    caching.afterSingletonsInstantiated();
    ProxyFactory proxy = new ProxyFactory(new Prices());
    proxy.addAdvice(caching);
    b.prices.read(1, () -> "old");
    transaction.executeWithoutResult(status -> {
      List.of(1, 2).forEach(key -> ((Prices) proxy.getProxy()).read(key, () -> "old"));
      assertNull(a.cached(1));
      elsewhere(() -> b.prices.evict(2));
    });
    assertEquals("old null old", a.cached(1) + " " + a.cached(2) + " " + b.cached(1));
  }

  record Key(long id, @Nullable DayOfWeek day, List<String> tags) {}

  @Test
  void keysKeepTheirTypes() {
    List<Object> keys =
        List.of(
            "1",
            1,
            1L,
            '1',
            new BigDecimal("1.0"),
            UUID.randomUUID(),
            LocalDate.EPOCH,
            Locale.GERMANY,
            DayOfWeek.MONDAY,
            SimpleKey.EMPTY,
            new SimpleKey(1L, null, "a, b"),
            new SimpleKey(1L, null, "a", "b"),
            new ArrayList<>(List.of(1, "x")),
            new Key(1, DayOfWeek.FRIDAY, List.of("x")));
    keys.forEach(this::fillBoth);
    for (Object key : keys) {
      assertEquals("old", b.cached(key), () -> key + " is still there");
      a.prices.evict(key);
      assertNull(b.cached(key), key::toString);
    }
  }

  @Test
  void aKeyThatCannotBeCopiedClearsTheCache() {
    AtomicReference<String> opaque = new AtomicReference<>();
    for (Object key :
        List.of(
            opaque,
            new SimpleKey(1, opaque),
            "x".repeat(3_000),
            Collections.nCopies(200, 1),
            new Key(1, null, List.of("which b has never seen")))) {
      fillBoth("other");
      a.prices.evict(key);
      assertEquals("old null", a.cached("other") + " " + b.cached("other"));
    }
    for (List<String> words :
        List.of(List.of("list"), List.of("list", "9"), List.of("java.lang.Long", "x"))) {
      assertNull(b.caches.keys.read(words));
    }
  }

  @Test
  void otherCachesStayAsTheyAre() {
    Cache remote = new NoOpCache("remote");
    assertSame(remote, a.caches.view(remote));
    assertFalse(a.cache().evictIfPresent(1));
    fillBoth(1);
    assertTrue(a.cache().invalidate());
    assertNull(b.cached(1));
  }
}
