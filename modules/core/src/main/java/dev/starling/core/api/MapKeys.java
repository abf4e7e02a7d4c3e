package dev.starling.core.api;

import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a {@link Value.Dictionary}, in insertion order and with a sorted index. Immutable.
 *
 * <p>Most maps have the same few field names as many others. These maps share one instance, so that
 * the names are stored, sorted and measured only once.
 */
final class MapKeys extends AbstractSet<Value> {
  private static final int FEW_KEYS = 16;
  private static final int MAX_NAME_LENGTH = 64;
  private static final int NOT_SHARED = -1;

  /**
   * Each slot holds the last names that hashed to it, so peers cannot make this cache grow. Threads
   * need no lock, because all fields of an instance are final.
   */
  private static final @Nullable MapKeys[] RECENT = new @Nullable MapKeys[256];

  final Value[] keys;

  /** Indices into {@link #keys}, sorted by key. */
  final int[] byKey;

  final ValueSize sizeWithoutValues;

  private MapKeys(Value[] keys) {
    this.keys = keys;
    this.sizeWithoutValues = ValueSize.ofKeys(keys);
    this.byKey = keys.length <= FEW_KEYS ? sortFew(keys) : sortMany(keys);
    for (int i = 1; i < byKey.length; i++) {
      if (ValueOrder.compare(keys[byKey[i - 1]], keys[byKey[i]]) == 0) {
        throw new IllegalArgumentException("a map has a key twice: " + abridged(keys[byKey[i]]));
      }
    }
  }

  /**
   * Returns a cached or new instance for these keys. May keep the array, so the caller must not
   * change it.
   *
   * @throws IllegalArgumentException if there is a duplicate key
   */
  static MapKeys of(Value[] keys) {
    int slot = slot(keys);
    if (slot == NOT_SHARED) {
      return new MapKeys(keys);
    }
    MapKeys shared = RECENT[slot];
    if (shared == null || !Arrays.equals(shared.keys, keys)) {
      shared = new MapKeys(keys);
      RECENT[slot] = shared;
    }
    return shared;
  }

  /**
   * Returns the cache slot. To limit its memory, the cache accepts only small sets of short names.
   */
  private static int slot(Value[] keys) {
    if (keys.length > FEW_KEYS) {
      return NOT_SHARED;
    }
    int hash = 0;
    for (Value key : keys) {
      String name =
          key instanceof Value.Text text
              ? text.value()
              : key instanceof Value.Symbol atom ? atom.name() : null;
      if (name == null || name.length() > MAX_NAME_LENGTH) {
        return NOT_SHARED;
      }
      hash = 31 * hash + name.hashCode();
    }
    return Math.floorMod(hash, RECENT.length);
  }

  /** Sorts by insertion, which takes one pass if the keys arrive in order. */
  private static int[] sortFew(Value[] keys) {
    int[] order = new int[keys.length];
    for (int next = 0; next < keys.length; next++) {
      int at = next;
      for (; at > 0 && ValueOrder.compare(keys[order[at - 1]], keys[next]) > 0; at--) {
        order[at] = order[at - 1];
      }
      order[at] = next;
    }
    return order;
  }

  private static int[] sortMany(Value[] keys) {
    return IntStream.range(0, keys.length)
        .boxed()
        .sorted(Comparator.comparing(index -> keys[index], ValueOrder::compare))
        .mapToInt(Integer::intValue)
        .toArray();
  }

  private static String abridged(Value key) {
    String text = ValueText.readable(key);
    return text.length() <= 100 ? text : text.substring(0, 100) + "…";
  }

  /** Returns the position of a key in insertion order, or -1. */
  int indexOf(@Nullable Object key) {
    if (!(key instanceof Value wanted)) {
      return -1;
    }
    int low = 0;
    int high = byKey.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = ValueOrder.compare(keys[byKey[middle]], wanted);
      if (order == 0) {
        return byKey[middle];
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  @Override
  public boolean contains(@Nullable Object key) {
    return indexOf(key) >= 0;
  }

  @Override
  public int size() {
    return keys.length;
  }

  @Override
  public Iterator<Value> iterator() {
    return Arrays.asList(keys).iterator();
  }
}
