package dev.starling.swarm.internal.guard;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.value.SharedKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a thread has read or written. It forgets none by itself: at its limits, the oldest
 * ones stand for more keys. Not thread-safe.
 *
 * @param <U> what is known of a use
 */
final class UsedKeys<U> {
  /** Beyond that, the oldest key stands for its whole collection. */
  private static final int MAX_KEYS = 4_096;

  /** Beyond that, the oldest range stands for all keys of its {@link OverlayKind}. */
  private static final int MAX_RANGES = 1_024;

  private final Map<OverlayKey, U> keys = new LinkedHashMap<>(16, 0.75f, true);

  /** The id of each is a prefix. */
  private final Map<OverlayKey, U> ranges = new LinkedHashMap<>(16, 0.75f, true);

  private final BinaryOperator<U> merge;

  UsedKeys(BinaryOperator<U> merge) {
    this.merge = merge;
  }

  /** The holder reads or writes a key, which need not exist. */
  void add(OverlayKey key, U use) {
    keys.merge(key, use, merge);
    if (keys.size() > MAX_KEYS) {
      Map.Entry<OverlayKey, U> oldest = removeOldest(keys);
      SharedKey entry = SharedKey.of(oldest.getKey());
      String prefix = entry == null ? "" : SharedKey.prefix(entry.kind(), entry.collection());
      addRange(oldest.getKey().kind(), prefix, oldest.getValue());
    }
  }

  /** The holder lists or counts the keys with a prefix, and so learns of absent ones, too. */
  void addRange(OverlayKind kind, String prefix, U use) {
    ranges.merge(new OverlayKey(kind, prefix), use, merge);
    while (ranges.size() > MAX_RANGES) {
      Map.Entry<OverlayKey, U> oldest = removeOldest(ranges);
      OverlayKey range = oldest.getKey();
      String all = SharedKey.isShared(range) ? range.id().substring(0, 1) : "";
      ranges.merge(new OverlayKey(range.kind(), all), oldest.getValue(), merge);
    }
  }

  /** Forgets the oldest keys and ranges beyond a number of each. */
  void keepLatest(int most) {
    while (keys.size() > most) {
      removeOldest(keys);
    }
    while (ranges.size() > most) {
      removeOldest(ranges);
    }
  }

  /** Returns the use of exactly this key; null if there is none. */
  @Nullable U get(OverlayKey key) {
    return keys.get(key);
  }

  private Map.Entry<OverlayKey, U> removeOldest(Map<OverlayKey, U> uses) {
    Map.Entry<OverlayKey, U> oldest = Map.Entry.copyOf(uses.entrySet().iterator().next());
    uses.remove(oldest.getKey());
    return oldest;
  }

  /** Returns the uses of a key, and of the ranges that it lies in. */
  Stream<U> of(OverlayKey key) {
    return Stream.concat(
        Stream.ofNullable(keys.get(key)),
        ranges.entrySet().stream()
            .filter(range -> isIn(key, range.getKey()))
            .map(Map.Entry::getValue));
  }

  void clear() {
    keys.clear();
    ranges.clear();
  }

  private static boolean isIn(OverlayKey key, OverlayKey range) {
    return key.kind() == range.kind()
        && SharedKey.isShared(key) == SharedKey.isShared(range)
        && key.id().startsWith(range.id());
  }
}
