package dev.starling.spring.internal.caches;

import dev.starling.spring.internal.support.EvictionClock;
import dev.starling.spring.internal.support.Transaction;
import dev.starling.spring.internal.support.Transaction.Outcome;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.AbstractCacheInvoker;

/**
 * One use of a local cache, which tells the other instances of changes.
 *
 * <p><b>Invariant: a value stays in the cache only if its key was not evicted since the value was
 * read.</b> That time is the miss before it, the call of a {@code @CachePut} method, or the
 * beginning of the transaction, whichever is earlier.
 *
 * <p>A <i>fill</i> caches what the source has, and concerns no other instance. An <i>update</i>
 * means that the source has changed. Spring calls {@code put} for both. It asks the manager for the
 * cache for each annotation and call, and gets a new view each time. So a {@code put} by Spring
 * that follows a miss in the same view is a fill, also on another thread, and any other is an
 * update.
 */
final class CacheView implements Cache {
  /** A cache that passes all calls to a view. */
  interface Facade {
    CacheView view();
  }

  private record Miss(Object key, long since) {}

  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  /** Leaves room for a few decorators between Spring and this class. */
  private static final int CALLER_FRAMES = 10;

  final Cache target;

  /** Whether the application wants values cached only after their transaction has committed. */
  final boolean fillsAfterCommit;

  private final LocalCaches caches;
  private final LocalCaches.Known known;
  private final String name;
  private final long createdAt = EvictionClock.now();
  private volatile @Nullable Miss miss;

  CacheView(LocalCaches caches, LocalCaches.Known known, Cache target, boolean fillsAfterCommit) {
    this.caches = caches;
    this.known = known;
    this.target = target;
    this.name = target.getName();
    this.fillsAfterCommit = fillsAfterCommit;
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public Object getNativeCache() {
    return target.getNativeCache();
  }

  @Override
  public @Nullable ValueWrapper get(Object key) {
    long since = beginRead(key);
    return looked(key, since, target.get(key));
  }

  @Override
  public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
    long since = beginRead(key);
    return looked(key, since, target.get(key, type));
  }

  @Override
  public @Nullable CompletableFuture<?> retrieve(Object key) {
    long since = beginRead(key);
    CompletableFuture<?> found = target.retrieve(key);
    // A future can still turn out to be a miss.
    miss = new Miss(key, readAt(since));
    return found;
  }

  /** Returns the present time, after the earlier evictions of the key have taken effect. */
  private long beginRead(Object key) {
    long now = EvictionClock.now();
    known.warnings().handleRead();
    known.removals().settle(key);
    return now;
  }

  private <T> @Nullable T looked(Object key, long since, @Nullable T found) {
    if (found == null) {
      miss = new Miss(key, readAt(since));
      caches.misses.add(name, key, readAt(since));
    } else {
      dropIfEvicted(key, since); // The cache may have a loader of its own.
    }
    return found;
  }

  @Override
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    long since = readAt(beginRead(key));
    AtomicBoolean loaded = new AtomicBoolean();
    T value =
        target.get(
            key,
            () -> {
              loaded.set(true);
              return loader.call();
            });
    if (loaded.get()) {
      filled(key, since);
    }
    return value;
  }

  @Override
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    long since = readAt(beginRead(key));
    AtomicBoolean loaded = new AtomicBoolean();
    return target
        .retrieve(
            key,
            () -> {
              loaded.set(true);
              return loader.get();
            })
        .whenComplete((value, failure) -> {
          if (loaded.get()) {
            filled(key, since);
          }
        });
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    boolean bySpring = isPutBySpring();
    Miss missed = takeMiss(key, bySpring);
    if (missed != null && bySpring) {
      fill(key, value, missed.since());
    } else if (missed != null) {
      caches.warnOfPutAfterMiss(name);
      update(key, value, missed.since());
    } else {
      known.warnings().handleUpdate();
      update(key, value, readAt(bySpring ? createdAt : EvictionClock.now()));
    }
  }

  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    Miss missed = takeMiss(key, false);
    long since = missed == null ? readAt(EvictionClock.now()) : missed.since();
    known.removals().settle(key);
    ValueWrapper present = target.putIfAbsent(key, value);
    if (present == null) {
      filled(key, since);
    }
    return present;
  }

  /** Returns the earlier of the misses in this view and on this thread. */
  private @Nullable Miss takeMiss(Object key, boolean bySpring) {
    long ofThread = caches.misses.take(name, key);
    Miss last = miss;
    if (last == null || !last.key().equals(key)) {
      return bySpring || ofThread == ThreadMisses.NONE ? null : new Miss(key, ofThread);
    }
    miss = null;
    return new Miss(key, Math.min(ofThread, last.since()));
  }

  /** A program's own {@code put} after a miss may just as well have changed the source. */
  private static boolean isPutBySpring() {
    return STACK.walk(frames ->
        frames
            .limit(CALLER_FRAMES)
            .anyMatch(frame ->
                frame.getDeclaringClass() == AbstractCacheInvoker.class
                    && frame.getMethodName().equals("doPut")));
  }

  /** Returns the time whose state a read that begins at {@code time} sees at least. */
  private static long readAt(long time) {
    Transaction transaction = Transaction.current();
    return transaction == null ? time : Math.min(time, transaction.begunAt);
  }

  private void fill(Object key, @Nullable Object value, long since) {
    Transaction transaction = fillsAfterCommit ? Transaction.current() : null;
    if (transaction == null) {
      store(key, value, since);
      return;
    }
    transaction.afterEnd(outcome -> {
      if (outcome == Outcome.COMMITTED) {
        store(key, value, since);
      }
    });
  }

  private void update(Object key, @Nullable Object value, long since) {
    Transaction transaction = Transaction.current();
    if (transaction == null) {
      replace(key, value, since);
      return;
    }
    long currentAt = caches.times.replace(name, key, since);
    target.evict(key);
    changeAfter(
        transaction,
        outcome -> {
          if (outcome == Outcome.COMMITTED) {
            replace(key, value, currentAt);
          } else {
            evictAfter(outcome, key);
          }
        });
  }

  private void replace(Object key, @Nullable Object value, long since) {
    long currentAt = caches.times.replace(name, key, since);
    caches.tellOthers(name, key);
    if (!store(key, value, currentAt)) {
      target.evict(key);
    }
  }

  /** Returns false if the value is too old. */
  private boolean store(Object key, @Nullable Object value, long since) {
    if (caches.times.isEvicted(name, key, since)) {
      return false;
    }
    target.put(key, value);
    filled(key, since);
    return true;
  }

  private void filled(Object key, long since) {
    caches.keys.learn(key);
    dropIfEvicted(key, since);
  }

  private void dropIfEvicted(Object key, long since) {
    if (caches.times.isEvicted(name, key, since)) {
      target.evict(key);
    }
  }

  @Override
  public void evict(Object key) {
    evicting(key);
    target.evict(key);
  }

  @Override
  public boolean evictIfPresent(Object key) {
    evicting(key);
    return target.evictIfPresent(key);
  }

  @Override
  public void clear() {
    evicting(null);
    target.clear();
  }

  @Override
  public boolean invalidate() {
    evicting(null);
    return target.invalidate();
  }

  /** Until the commit, other threads can cache the old value again. So it is evicted twice. */
  private void evicting(@Nullable Object key) {
    caches.times.evict(name, key);
    Transaction transaction = Transaction.current();
    if (transaction == null) {
      caches.tellOthers(name, key);
    } else {
      changeAfter(transaction, outcome -> evictAfter(outcome, key));
    }
  }

  private void changeAfter(Transaction transaction, Consumer<Outcome> change) {
    caches.uncommitted.increment();
    transaction.afterEnd(change);
    transaction.afterEnd(outcome -> caches.uncommitted.decrement());
  }

  private void evictAfter(Outcome outcome, @Nullable Object key) {
    if (outcome != Outcome.ROLLED_BACK) {
      caches.tellOthers(name, key);
    }
    caches.times.evict(name, key);
    LocalCaches.remove(target, key);
  }
}
