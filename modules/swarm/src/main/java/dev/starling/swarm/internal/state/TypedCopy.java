package dev.starling.swarm.internal.state;

import dev.starling.core.api.Value;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.SharedMap.Change;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts what a {@link CollectionWatch} delivers, and remembers what its listener has got. Used
 * by one thread at a time. It throws what the listener throws, and then expects that text again.
 *
 * <p>Other programs can write several texts that stand for one key, such as {@code 7} and {@code
 * 007}. As in a listing, the last of them in their order counts.
 */
final class TypedCopy<K, V> implements CollectionWatch.Listener {
  private record Shown<V>(String text, Value stored, V value) {}

  private final NamedCollection data;
  private final Class<K> keyType;
  private final Function<Value, V> decode;
  private final Consumer<? super Change<K, V>> listener;
  private final Map<K, Shown<V>> shown = new HashMap<>();

  /** The other entries of the keys that have several texts. */
  private final Map<K, TreeMap<String, Shown<V>>> shadowed = new HashMap<>();

  /** For each key whose last call has thrown, the change of that call. */
  private final Map<K, Change<K, V>> failed = new HashMap<>();

  TypedCopy(
      NamedCollection data,
      Class<K> keyType,
      Function<Value, V> decode,
      Consumer<? super Change<K, V>> listener) {
    this.data = data;
    this.keyType = keyType;
    this.decode = decode;
    this.listener = listener;
  }

  @Override
  public void accept(String text, @Nullable Value value, @Nullable Value passed) {
    K key = keyOf(text, value != null);
    if (key == null) {
      return;
    }
    Shown<V> after =
        value == null
            ? null
            : data.orReport(text, () -> new Shown<>(text, value, decode.apply(value)));
    Shown<V> before = shown.get(key);
    if (before != null && (!before.text().equals(text) || shadowed.containsKey(key))) {
      after = lastOfSeveral(key, before, text, after);
    }
    boolean isSame =
        before == null ? after == null : after != null && after.stored().equals(before.stored());
    if (after == null) {
      shown.remove(key);
    } else {
      // The listener keeps the object that it has got.
      V kept = isSame && before != null ? before.value() : after.value();
      after = new Shown<>(after.text(), after.stored(), kept);
      shown.put(key, after);
    }
    Change<K, V> last = failed.remove(key);
    if (last != null || !isSame) {
      tell(new Change<>(key, last == null ? valueOf(before) : last.before(), valueOf(after)));
    } else if (passed != null) {
      V had = before == null ? data.orReport(text, () -> decode.apply(passed)) : before.value();
      if (had != null) {
        tell(new Change<>(key, had, valueOf(after)));
      }
    }
  }

  private @Nullable V valueOf(@Nullable Shown<V> entry) {
    return entry == null ? null : entry.value();
  }

  /**
   * A call that has thrown may have done a part of its work. So the key is repeated even if it is
   * back at the accepted value. If it has none, that happens once, or passing keys would pile up.
   */
  private void tell(Change<K, V> change) {
    if (change.before() == null && change.isRemoval()) {
      data.events().call(() -> listener.accept(change));
    } else {
      failed.put(change.key(), change);
      listener.accept(change);
      failed.remove(change.key());
    }
  }

  /** The removal of an entry whose key does not fit is no problem, but its cure. */
  private @Nullable K keyOf(String text, boolean exists) {
    try {
      return SharedKey.keyOf(text, keyType);
    } catch (RuntimeException e) {
      if (exists) {
        var unused = data.unreadable(text, e);
      }
      return null;
    }
  }

  private Shown<V> lastOfSeveral(K key, Shown<V> before, String text, @Nullable Shown<V> next) {
    TreeMap<String, Shown<V>> all = shadowed.computeIfAbsent(key, same -> new TreeMap<>());
    all.put(before.text(), before);
    all.compute(text, (same, old) -> next);
    Shown<V> last = all.pollLastEntry().getValue();
    if (all.isEmpty()) {
      shadowed.remove(key);
    }
    return last;
  }
}
