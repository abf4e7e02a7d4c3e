package dev.starling.swarm.internal.state;

import dev.starling.core.api.LockException;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.internal.host.Verdict;
import dev.starling.swarm.internal.state.MapCalls.Rule;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes each write of the view of a map an atomic call. The methods of a mere {@link Map} stay
 * plain where the settings refuse such calls, and on a leaf, which must write without its base.
 */
@SuppressWarnings("unchecked") // Each cast of a key follows a check of its type.
final class AtomicAsMap<K, V> extends JavaViews.AsMap<K, V> implements ConcurrentMap<K, V> {
  private final MapCalls<K, V> calls;

  AtomicAsMap(SharedMap<K, V> map, MapCalls<K, V> calls, Class<?> keyType, Runnable clear) {
    super(map, keyType, clear);
    this.calls = calls;
  }

  /** A node that has just started may learn only from the call that it is not allowed. */
  private <R extends @Nullable Object> R atomicOrPlain(Supplier<R> atomic, Supplier<R> plain) {
    if (calls.isOwned()) {
      return Guards.beyondTerm(atomic);
    } else if (calls.areAllowed() && !calls.isOnLeaf()) {
      try {
        return Guards.beyondTerm(atomic);
      } catch (LockException e) {
        if (e.reason() != LockException.Reason.NOT_ALLOWED) {
          throw e;
        }
      }
    }
    return plain.get();
  }

  private <R> R block(K key, Rule<V, R> rule) {
    return Guards.beyondTerm(() -> calls.block(key, rule));
  }

  @Override
  public @Nullable V put(K key, V value) {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
    return this.<@Nullable V>atomicOrPlain(
        () -> calls.readable(key, calls.exchange(key, value)), () -> super.put(key, value));
  }

  @Override
  public void putAll(Map<? extends K, ? extends V> entries) {
    var _ =
        atomicOrPlain(
            () -> {
              calls.putAll(entries);
              return true;
            },
            () -> {
              entries.forEach(super::put);
              return true;
            });
  }

  @Override
  public @Nullable V remove(@Nullable Object key) {
    return key == null || !isKey(key)
        ? null
        : this.<@Nullable V>atomicOrPlain(
            () -> calls.readable((K) key, calls.exchange((K) key, null)), () -> super.remove(key));
  }

  @Override
  boolean removeKey(@Nullable Object key) {
    return key != null
        && isKey(key)
        && atomicOrPlain(
            () -> calls.exchange((K) key, null).isPresent(), () -> super.removeKey(key));
  }

  @Override
  boolean removeEntry(@Nullable Object key, @Nullable Object value) {
    return atomicOrPlain(() -> remove(key, value), () -> super.removeEntry(key, value));
  }

  /** An object of another type could not be converted. */
  @Override
  boolean isSame(V present, Object other) {
    return present.equals(other)
        || (present.getClass().isInstance(other) && calls.areSame(present, (V) other));
  }

  @Override
  public @Nullable V putIfAbsent(K key, V value) {
    return block(Objects.requireNonNull(key, "key"), calls.putIfAbsent(value)).orElse(null);
  }

  @Override
  public boolean remove(@Nullable Object key, @Nullable Object value) {
    if (key == null || value == null || !isKey(key)) {
      return false;
    }
    Rule<V, Boolean> rule =
        new Rule<>(
            CallKind.RULE,
            calls.bytesOf((V) value),
            old ->
                old.isPresent() && isSame(old.get(), value)
                    ? Verdict.remove(true)
                    : Verdict.keep(false));
    return block((K) key, rule);
  }

  @Override
  public boolean replace(@Nullable K key, @Nullable V expected, V next) {
    Objects.requireNonNull(next, "next");
    return key != null && expected != null && block(key, calls.replace(expected, next));
  }

  @Override
  public @Nullable V replace(@Nullable K key, V value) {
    Rule<V, Optional<V>> rule = calls.replace(value);
    return key == null ? null : block(key, rule).orElse(null);
  }

  @Override
  public @Nullable V computeIfAbsent(K key, Function<? super K, ? extends @Nullable V> create) {
    Objects.requireNonNull(create, "function");
    // A read saves the round trip for a turn.
    Optional<V> present = containsKey(key) ? block(key, calls.getLatest()) : Optional.empty();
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
    return block(key, new Rule<>(CallKind.COMPUTE, 0, verdict)).orElse(null);
  }

  private Verdict<V, Optional<V>> setTo(@Nullable V next) {
    return next == null ? Verdict.remove(Optional.empty()) : Verdict.put(next, Optional.of(next));
  }
}
