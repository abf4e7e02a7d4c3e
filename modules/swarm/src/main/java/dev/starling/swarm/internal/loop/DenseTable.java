package dev.starling.swarm.internal.loop;

import dev.starling.core.message.NameHash;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of texts that one thread at a time changes, while any number read. It has no object
 * for each entry, and so takes about 17 bytes where a {@link ConcurrentHashMap} takes 42.
 *
 * <p>Entries are appended to arrays, and found through slots with linear probing. <b>A slot is
 * written once, after its entry</b>, so readers need no lock. A removal only clears the value. When
 * the arrays are full or mostly unused, a new generation replaces them.
 */
final class DenseTable<V> {
  /** Texts with equal hash codes are easy to make, and must not make each look-up linear. */
  private static final int MAX_PROBES = 64;

  private static final int CROWDED = -1;

  private volatile Generation<V> current = new Generation<>(0);
  private int size;

  /** Looks up a text, or an object that has its hash code and claims to equal it. */
  @Nullable V get(Object id) {
    return current.get(id);
  }

  /** Only for the thread that changes the table. */
  int size() {
    return size;
  }

  /** Sets a value, or removes it with null. Returns the previous one. */
  @Nullable V set(String id, @Nullable V value) {
    V before = current.set(id, value);
    size += (value == null ? 0 : 1) - (before == null ? 0 : 1);
    int capacity = current.ids.length;
    if (current.used == capacity || size < capacity / 4) {
      Generation<V> next = new Generation<>(size);
      forEach(next::set);
      current = next;
    }
    return before;
  }

  /** Passes at least the entries that exist from the start of this call to its end. */
  void forEach(BiConsumer<String, V> action) {
    Generation<V> read = current;
    for (int i = 0; i < read.ids.length; i++) {
      V value = read.values.get(i);
      if (value != null) {
        action.accept(read.ids[i], value);
      }
    }
    read.crowded.forEach(action);
  }

  private static final class Generation<V> {
    final String[] ids;
    final AtomicReferenceArray<@Nullable V> values;

    /** The position of an entry plus 1, with bits of its hash code above that; 0 if it is free. */
    final AtomicIntegerArray slots;

    final int positionMask;

    /** The entries that have found no free slot. */
    final Map<String, V> crowded = new ConcurrentHashMap<>();

    int used;

    Generation(int entries) {
      int capacity = entries + entries / 2 + 2;
      ids = new String[capacity];
      values = new AtomicReferenceArray<>(capacity);
      slots = new AtomicIntegerArray(capacity + capacity / 2);
      positionMask = -1 >>> Integer.numberOfLeadingZeros(capacity);
    }

    private static long mix(Object id) {
      return NameHash.mix(NameHash.mix(id.hashCode()));
    }

    /** Returns the position of an entry, {@link #CROWDED}, or -2 minus the free slot for it. */
    private int find(Object id, long hash) {
      int slot = (int) (((hash >>> Integer.SIZE) * slots.length()) >>> Integer.SIZE);
      for (int probe = 0; probe < MAX_PROBES; probe++) {
        int content = slots.get(slot);
        if (content == 0) {
          return -2 - slot;
        }
        int position = (content & positionMask) - 1;
        if (((content ^ (int) hash) & ~positionMask) == 0 && id.equals(ids[position])) {
          return position;
        }
        slot = slot + 1 == slots.length() ? 0 : slot + 1;
      }
      return CROWDED;
    }

    @Nullable V get(Object id) {
      int found = find(id, mix(id));
      if (found == CROWDED) {
        return crowded.get(id);
      }
      return found < 0 ? null : values.get(found);
    }

    @Nullable V set(String id, @Nullable V value) {
      long hash = mix(id);
      int found = find(id, hash);
      if (found >= 0) {
        return values.getAndSet(found, value);
      }
      if (found == CROWDED) {
        return value == null ? crowded.remove(id) : crowded.put(id, value);
      }
      if (value != null) {
        ids[used] = id;
        values.setRelease(used++, value);
        slots.setRelease(-2 - found, ((int) hash & ~positionMask) | used);
      }
      return null;
    }
  }
}
