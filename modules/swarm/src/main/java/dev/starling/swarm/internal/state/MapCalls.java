package dev.starling.swarm.internal.state;

import dev.starling.core.api.Value;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.AsyncMap;
import dev.starling.swarm.internal.host.AtomicMap;
import dev.starling.swarm.internal.host.Verdict;
import dev.starling.swarm.internal.lock.Locks;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The atomic calls of one view of a map, as rules that either block or do not. */
final class MapCalls<K, V> implements AtomicMap<K, V> {
  /**
   * How a call decides.
   *
   * @param repeatable whether it may do so more than once, since it has no function of the program
   */
  record Rule<V, R>(boolean repeatable, Function<Optional<V>, Verdict<V, R>> verdict) {}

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
        false,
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
    return new Rule<>(true, old -> old.isPresent() ? Verdict.keep(old) : Verdict.put(value, old));
  }

  Rule<V, Optional<V>> take() {
    return new Rule<>(true, Verdict::remove);
  }

  Rule<V, Optional<V>> getLatest() {
    return new Rule<>(true, Verdict::keep);
  }

  Rule<V, Boolean> replace(V expected, V next) {
    Objects.requireNonNull(expected, "expected");
    Objects.requireNonNull(next, "next");
    return new Rule<>(
        true, old -> is(old, expected) ? Verdict.put(next, true) : Verdict.keep(false));
  }

  Rule<V, Boolean> remove(V expected) {
    Objects.requireNonNull(expected, "expected");
    return new Rule<>(true, old -> is(old, expected) ? Verdict.remove(true) : Verdict.keep(false));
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
    return RuleCall.block(data, place, wait, rule.repeatable(), old -> apply(place, rule, old));
  }

  private <R> CompletableFuture<R> begin(K key, Duration wait, Rule<V, R> rule) {
    SharedKey place = place(key);
    return RuleCall.begin(data, place, wait, rule.repeatable(), old -> apply(place, rule, old));
  }

  private SharedKey place(K key) {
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
  public <R> R decide(K key, Duration wait, Function<Optional<V>, Verdict<V, R>> rule) {
    return block(key, wait, new Rule<>(true, rule));
  }

  @Override
  public <R> CompletableFuture<R> decideAsync(
      K key, Duration wait, Function<Optional<V>, Verdict<V, R>> rule) {
    return begin(key, wait, new Rule<>(true, rule));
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
