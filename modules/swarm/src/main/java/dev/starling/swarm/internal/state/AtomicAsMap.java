package dev.starling.swarm.internal.state;

import dev.starling.swarm.SharedMap;
import dev.starling.swarm.internal.host.Verdict;
import dev.starling.swarm.internal.state.MapCalls.Rule;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Adds the atomic methods of a {@link ConcurrentMap} to the view of a map. */
@SuppressWarnings("unchecked") // Each cast of a key follows a check of its type.
final class AtomicAsMap<K, V> extends JavaViews.AsMap<K, V> implements ConcurrentMap<K, V> {
  private final MapCalls<K, V> calls;

  AtomicAsMap(SharedMap<K, V> map, MapCalls<K, V> calls, Class<?> keyType, Runnable clear) {
    super(map, keyType, clear);
    this.calls = calls;
  }

  @Override
  public @Nullable V putIfAbsent(K key, V value) {
    return calls.block(Objects.requireNonNull(key, "key"), calls.putIfAbsent(value)).orElse(null);
  }

  @Override
  public boolean remove(@Nullable Object key, @Nullable Object value) {
    if (key == null || value == null || !isKey(key)) {
      return false;
    }
    // An object of another type could not be converted.
    Function<Optional<V>, Verdict<V, Boolean>> same = calls.remove((V) value).verdict();
    return calls.block(
        (K) key,
        new Rule<>(
            true,
            old ->
                old.isPresent()
                        && (old.get().equals(value) || old.get().getClass().isInstance(value))
                    ? same.apply(old)
                    : Verdict.keep(false)));
  }

  @Override
  public boolean replace(K key, @Nullable V expected, V next) {
    return expected != null && calls.block(key, calls.replace(expected, next));
  }

  @Override
  public @Nullable V replace(K key, V value) {
    Objects.requireNonNull(value, "value");
    Rule<V, Optional<V>> rule =
        new Rule<>(true, old -> old.isPresent() ? Verdict.put(value, old) : Verdict.keep(old));
    return calls.block(key, rule).orElse(null);
  }

  @Override
  public @Nullable V computeIfAbsent(K key, Function<? super K, ? extends @Nullable V> create) {
    Objects.requireNonNull(create, "function");
    // A read saves the round trip for a turn.
    Optional<V> present = containsKey(key) ? calls.block(key, calls.getLatest()) : Optional.empty();
    return present.isPresent()
        ? present.get()
        : once(key, old -> old.isPresent() ? Verdict.keep(old) : setTo(create.apply(key)));
  }

  @Override
  public @Nullable V computeIfPresent(
      K key, BiFunction<? super K, ? super V, ? extends @Nullable V> change) {
    Objects.requireNonNull(change, "function");
    return once(
        key, old -> old.isEmpty() ? Verdict.keep(old) : setTo(change.apply(key, old.get())));
  }

  @Override
  public @Nullable V compute(
      K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> change) {
    Objects.requireNonNull(change, "function");
    return once(key, old -> setTo(change.apply(key, old.orElse(null))));
  }

  @Override
  public @Nullable V merge(
      K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> combine) {
    Objects.requireNonNull(value, "value");
    Objects.requireNonNull(combine, "function");
    return once(key, old -> setTo(old.isEmpty() ? value : combine.apply(old.get(), value)));
  }

  @Override
  public void replaceAll(BiFunction<? super K, ? super V, ? extends V> change) {
    Objects.requireNonNull(change, "function");
    for (K key : keySet()) {
      computeIfPresent(key, (same, old) -> Objects.requireNonNull(change.apply(key, old)));
    }
  }

  private @Nullable V once(K key, Function<Optional<V>, Verdict<V, Optional<V>>> verdict) {
    Objects.requireNonNull(key, "key");
    return calls.block(key, new Rule<>(false, verdict)).orElse(null);
  }

  private Verdict<V, Optional<V>> setTo(@Nullable V next) {
    return next == null ? Verdict.remove(Optional.empty()) : Verdict.put(next, Optional.of(next));
  }
}
