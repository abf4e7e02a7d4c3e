package dev.starling.swarm.internal.state;

import dev.starling.core.api.Value;
import dev.starling.core.atomic.client.AtomicCall.Mode;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.AsyncMap;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.internal.host.AtomicMap;
import dev.starling.swarm.internal.host.Verdict;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.state.RuleCall.StoredRule;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The atomic calls of one view of a map, as rules that either block or do not. */
final class MapCalls<K, V> implements AtomicMap<K, V> {
  /**
   * How a call decides.
   *
   * @param argumentBytes what it keeps of the caller's values
   */
  record Rule<V, R>(
      CallKind kind, long argumentBytes, Function<Optional<V>, Verdict<V, R>> verdict) {}

  /** How many calls of one {@link #putAll} overlap at most, and what their values may take. */
  private static final int MAX_OVERLAPPING = 256;

  private static final long MAX_OVERLAPPING_BYTES = 1 << 20;

  private final NamedCollection data;
  private final MapValues<V> values;

  /** The time to live of an {@code expireAfterWrite} view; otherwise 0. */
  private final long ttlMillis;

  MapCalls(NamedCollection data, MapValues<V> values, long ttlMillis) {
    this.data = data;
    this.values = values;
    this.ttlMillis = ttlMillis;
  }

  Rule<V, V> update(Function<Optional<V>, V> change) {
    Objects.requireNonNull(change, "change");
    return new Rule<>(
        CallKind.UPDATE,
        0,
        old -> {
          V next =
              Objects.requireNonNull(
                  change.apply(old),
                  "the function has returned null, but update cannot remove a key; use take, or"
                      + " asMap().compute");
          return Verdict.put(next, next);
        });
  }

  Rule<V, Optional<V>> putIfAbsent(V value) {
    Objects.requireNonNull(value, "value");
    return new Rule<>(
        CallKind.RULE,
        values.bytesOf(value),
        old -> old.isPresent() ? Verdict.keep(old) : Verdict.put(value, old));
  }

  Rule<V, Optional<V>> take() {
    return new Rule<>(CallKind.RULE, 0, Verdict::remove);
  }

  Rule<V, Optional<V>> getLatest() {
    return new Rule<>(CallKind.READ, 0, Verdict::keep);
  }

  Rule<V, Boolean> replace(V expected, V next) {
    Objects.requireNonNull(expected, "expected");
    Objects.requireNonNull(next, "next");
    return new Rule<>(
        CallKind.RULE,
        values.bytesOf(expected) + values.bytesOf(next),
        old -> is(old, expected) ? Verdict.put(next, true) : Verdict.keep(false));
  }

  Rule<V, Boolean> remove(V expected) {
    Objects.requireNonNull(expected, "expected");
    return new Rule<>(
        CallKind.RULE,
        values.bytesOf(expected),
        old -> is(old, expected) ? Verdict.remove(true) : Verdict.keep(false));
  }

  Rule<V, Optional<V>> replace(V value) {
    Objects.requireNonNull(value, "value");
    return new Rule<>(
        CallKind.RULE,
        values.bytesOf(value),
        old -> old.isPresent() ? Verdict.put(value, old) : Verdict.keep(old));
  }

  boolean areSame(V one, V other) {
    return values.areSame(one, other);
  }

  long bytesOf(V value) {
    return values.bytesOf(value);
  }

  private boolean is(Optional<V> present, V expected) {
    return present.isPresent() && values.areSame(present.get(), expected);
  }

  /** Makes a call with the usual wait. */
  <R> R block(K key, Rule<V, R> rule) {
    return block(key, SharedData.UPDATE_WAIT, rule);
  }

  <R> R block(K key, Duration wait, Rule<V, R> rule) {
    SharedKey place = place(key);
    return RuleCall.beginOn(new WaitingThread(), data, place, wait, stored(place, rule)).await();
  }

  /** Makes a call of {@link AsyncMap}. */
  private <R> CompletableFuture<R> begin(K key, Duration wait, Rule<V, R> rule) {
    SharedKey place = place(key);
    return RuleCall.begin(
        data, place, wait, Mode.ORDERED, stored(place, rule), UnaryOperator.identity());
  }

  private <R> StoredRule<R> stored(SharedKey place, Rule<V, R> rule) {
    return new StoredRule<>(rule.kind(), rule.argumentBytes(), old -> apply(place, rule, old));
  }

  /** Returns whether the settings of the swarm allow atomic calls, as far as this node knows. */
  boolean areAllowed() {
    return data.loop().lockRefusal() == null && !data.loop().followsStore();
  }

  boolean isOwned() {
    return data.session() != null;
  }

  boolean isOnLeaf() {
    return data.loop().isLeaf();
  }

  /**
   * Does atomically what a plain {@code put} or {@code remove} does. So it also replaces a value
   * that cannot be read, and does not keep the old time to live.
   *
   * @param value null to remove the key
   * @return the stored value that it has replaced
   */
  Optional<Value> exchange(K key, @Nullable V value) {
    return beginExchange(new WaitingThread(), place(key), value).await();
  }

  /** The same without blocking, and in the order of the calls of {@link AsyncMap}. */
  CompletionStage<Void> putAsync(K key, V value) {
    // As a plain put does, it throws at once for a value that cannot be converted.
    var _ =
        values.encodeForPut(SharedKey.textOf(key), null, Objects.requireNonNull(value, "value"));
    return this.<@Nullable Void>exchangeAsync(place(key), value, _ -> null);
  }

  CompletionStage<Boolean> removeAsync(K key) {
    return exchangeAsync(place(key), null, Optional::isPresent);
  }

  private <R extends @Nullable Object> CompletableFuture<R> exchangeAsync(
      SharedKey place, @Nullable V value, Function<Optional<Value>, R> result) {
    StoredRule<R> rule = exchanging(place, value, result);
    return RuleCall.begin(
        data, place, SharedData.UPDATE_WAIT, Mode.ORDERED, rule, UnaryOperator.identity());
  }

  private RuleCall<Optional<Value>> beginExchange(
      WaitingThread thread, SharedKey place, @Nullable V value) {
    return RuleCall.beginOn(
        thread, data, place, SharedData.UPDATE_WAIT, exchanging(place, value, old -> old));
  }

  private <R extends @Nullable Object> StoredRule<R> exchanging(
      SharedKey place, @Nullable V value, Function<Optional<Value>, R> result) {
    return new StoredRule<>(
        CallKind.RULE,
        value == null ? 0 : values.bytesOf(value),
        old ->
            value == null
                ? Verdict.remove(result.apply(Optional.ofNullable(old)))
                : Verdict.put(
                    values.encodeForPut(place.key(), old, value),
                    ttlMillis,
                    result.apply(Optional.ofNullable(old))));
  }

  /** Returns the entry that a transaction writes through this view. */
  Value.Dictionary toStored(@Nullable SharedEntry old, V value) {
    Value next = values.encodeOver(old == null ? null : old.value(), value);
    return data.toStored(old, next, Verdict.USUAL_TTL, ttlMillis);
  }

  /** Returns null also for a value that does not fit the type. */
  @Nullable V readable(K key, Optional<Value> stored) {
    return stored.isEmpty()
        ? null
        : data.orReport(SharedKey.textOf(key), () -> values.decode(stored.get()));
  }

  /** Puts each entry with a call of its own. After a failure it begins no more, and throws that. */
  void putAll(Map<? extends K, ? extends V> entries) {
    overlap(
        entries.entrySet(),
        (thread, entry) ->
            beginExchange(
                thread,
                place(Objects.requireNonNull(entry.getKey(), "key")),
                Objects.requireNonNull(entry.getValue(), "value")));
  }

  /** The same for removals. */
  void removeAll(Iterable<String> keys) {
    overlap(
        keys,
        (thread, key) -> beginExchange(thread, new SharedKey(data.kind(), data.name(), key), null));
  }

  private static <T> void overlap(
      Iterable<T> all, BiFunction<WaitingThread, T, RuleCall<?>> begin) {
    WaitingThread thread = new WaitingThread();
    Queue<RuleCall<?>> open = new ArrayDeque<>();
    long openBytes = 0;
    try {
      for (T each : all) {
        RuleCall<?> call = begin.apply(thread, each);
        open.add(call);
        openBytes += call.argumentBytes();
        while (open.size() >= MAX_OVERLAPPING || openBytes > MAX_OVERLAPPING_BYTES) {
          openBytes -= open.element().argumentBytes();
          var _ = open.remove().await();
        }
      }
      while (!open.isEmpty()) {
        var _ = open.remove().await();
      }
    } catch (RuntimeException | Error failure) {
      open.forEach(call -> awaitAfter(failure, call));
      throw failure;
    }
  }

  /** No call outlasts its {@link #putAll}, since only this thread can run its rule. */
  private static void awaitAfter(Throwable first, RuleCall<?> call) {
    try {
      var _ = call.await();
    } catch (RuntimeException further) {
      if (first.getSuppressed().length == 0) {
        first.addSuppressed(further);
      }
    }
  }

  SharedKey place(K key) {
    return new SharedKey(data.kind(), data.name(), SharedKey.textOf(key));
  }

  /** Unlike {@code put}, it refuses a value that the next call could not read. */
  private <R> Verdict<Value, R> apply(SharedKey place, Rule<V, R> rule, @Nullable Value old) {
    Verdict<V, R> verdict = rule.verdict().apply(values.read(place.key(), old));
    V next = verdict.value();
    boolean ofView = verdict.ttlMillis() == Verdict.USUAL_TTL && ttlMillis > 0;
    return new Verdict<>(
        next == null ? null : values.encodeOver(old, next),
        verdict.removes(),
        ofView ? ttlMillis : verdict.ttlMillis(),
        verdict.result());
  }

  @Override
  public @Nullable SharedEntry entry(String key) {
    SharedEntry entry = listed(key);
    var _ = data.get(key); // Waits until all of a transaction that has written it is visible.
    return entry;
  }

  @Override
  public Page<Map.Entry<String, SharedEntry>> entries(PageQuery query) {
    Function<String, Map.@Nullable Entry<String, SharedEntry>> item =
        key -> {
          SharedEntry entry = listed(key);
          return entry == null ? null : Map.entry(key, entry);
        };
    return data.index().atOneInstant(() -> data.page(query, item));
  }

  @Override
  public Stream<Map.Entry<String, SharedEntry>> entries() {
    return data.list("");
  }

  private @Nullable SharedEntry listed(String key) {
    return data.index().getListedEntry(data.kind(), data.name(), key);
  }

  @Override
  public <R> R decide(K key, Duration wait, Function<Optional<V>, Verdict<V, R>> rule) {
    return block(key, wait, new Rule<>(CallKind.RULE, 0, rule));
  }

  @Override
  public <R> CompletableFuture<R> decideAsync(
      K key,
      Duration wait,
      long argumentBytes,
      Function<Optional<V>, Verdict<V, R>> rule,
      UnaryOperator<RuntimeException> translate) {
    SharedKey place = place(key);
    StoredRule<R> stored = stored(place, new Rule<>(CallKind.RULE, argumentBytes, rule));
    return RuleCall.begin(data, place, wait, Mode.USUAL, stored, translate);
  }

  @Override
  public CompletableFuture<Optional<V>> readAsync(K key, Duration wait) {
    SharedKey place = place(key);
    return RuleCall.begin(
        data, place, wait, Mode.USUAL, stored(place, getLatest()), UnaryOperator.identity());
  }

  AsyncMap<K, V> async(Duration wait) {
    var unused = Locks.waitNanos(wait);
    return new AsyncMap<>() {
      @Override
      public CompletionStage<V> update(K key, Function<Optional<V>, V> change) {
        return begin(key, wait, MapCalls.this.update(change));
      }

      @Override
      public CompletionStage<Optional<V>> putIfAbsent(K key, V value) {
        return begin(key, wait, MapCalls.this.putIfAbsent(value));
      }

      @Override
      public CompletionStage<Optional<V>> take(K key) {
        return begin(key, wait, MapCalls.this.take());
      }

      @Override
      public CompletionStage<Boolean> replace(K key, V expected, V next) {
        return begin(key, wait, MapCalls.this.replace(expected, next));
      }

      @Override
      public CompletionStage<Boolean> remove(K key, V expected) {
        return begin(key, wait, MapCalls.this.remove(expected));
      }

      @Override
      public CompletionStage<Optional<V>> getLatest(K key) {
        return begin(key, wait, MapCalls.this.getLatest());
      }
    };
  }
}
