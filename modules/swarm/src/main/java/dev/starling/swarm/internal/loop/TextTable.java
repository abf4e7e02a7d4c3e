package dev.starling.swarm.internal.loop;

import dev.starling.core.slice.NameMap;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A hash table that also lists its keys in order. Reading and changing an entry take constant time.
 * One thread at a time may change it, while any number read.
 *
 * <p>The reader that asks for the order sorts the keys that have come or gone since the last one
 * did. So a large transfer does not hold up the event loop, and a table that nobody lists is never
 * sorted.
 *
 * <p>Entries are set by their <i>id</i>, which is a prefix followed by the key. The table keeps
 * that string, and so can share it with the store.
 */
final class TextTable<V> {
  /** With more changed keys than this and a quarter of the table, sorting all keys is faster. */
  private static final int FEW = 64;

  private final String prefix;
  private final DenseTable<V> values = new DenseTable<>();
  private final Object sorting = new Object();
  private volatile int size;
  private volatile NameMap<Boolean> keys = NameMap.empty();
  private volatile boolean sorted = true;

  /**
   * The ids that {@link #keys} may show wrongly; null if there are many. Guarded by this object.
   */
  private @Nullable List<String> changed = new ArrayList<>(0);

  /** Only listings keep it, since a reader that stops early does not say so. */
  private @Nullable WeakReference<Listing.Log<V>> log;

  /** Creates a table whose ids are its keys. */
  TextTable() {
    this("");
  }

  TextTable(String prefix) {
    this.prefix = prefix;
  }

  boolean covers(String id) {
    return id.startsWith(prefix);
  }

  private String keyOf(String id) {
    return id.substring(prefix.length());
  }

  @Nullable V get(String key) {
    Object id = prefix.isEmpty() ? key : new Wanted(prefix, key);
    return values.get(id);
  }

  /** Stands for an id in a look-up, which would take twice as long if it joined both parts. */
  private record Wanted(String prefix, String key) {
    /** Follows the formula of {@link String#hashCode}. */
    @Override
    public int hashCode() {
      int hash = prefix.hashCode();
      for (int i = 0; i < key.length(); i++) {
        hash *= 31;
      }
      return hash + key.hashCode();
    }

    /** All ids of a table have its prefix. */
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof String id
          && id.length() == prefix.length() + key.length()
          && id.endsWith(key);
    }
  }

  int size() {
    return size;
  }

  /** Returns the current keys. The value of one may be gone by the time it is read. */
  NameMap<Boolean> keys() {
    if (!sorted) {
      sort();
    }
    return keys;
  }

  /** Returns at least the ids that exist from the start of this call to its end, in no order. */
  List<String> ids() {
    List<String> ids = new ArrayList<>(size);
    values.forEach((id, value) -> ids.add(id));
    return ids;
  }

  /** The same for the keys that start with a text. Only all of them can do without the order. */
  List<String> ids(String start) {
    if (start.isEmpty()) {
      return ids();
    }
    List<String> ids = new ArrayList<>();
    for (var each = keys().from(start); each.hasNext(); ) {
      String key = each.next().getKey();
      if (!key.startsWith(start)) {
        break;
      }
      ids.add(prefix + key);
    }
    return ids;
  }

  private void sort() {
    synchronized (sorting) {
      List<String> due = takeChanged();
      NameMap<Boolean> next =
          due == null
              ? NameMap.<V, Boolean>copyOf(values::forEach, this::keyOf, value -> true)
              : keys;
      for (String id : due == null ? List.<String>of() : due) {
        next = next.with(keyOf(id), values.get(id) != null ? true : null);
      }
      setKeys(next);
    }
  }

  private synchronized @Nullable List<String> takeChanged() {
    List<String> due = changed;
    changed = new ArrayList<>(0);
    return due;
  }

  private synchronized void setKeys(NameMap<Boolean> next) {
    keys = next;
    sorted = changed != null && changed.isEmpty();
  }

  /** Sets the value of an id, or removes it if the value is null. Returns the previous value. */
  @Nullable V set(String id, @Nullable V value) {
    Listing.Log<V> open = log == null ? null : log.get();
    if (open != null && open.add(keyOf(id), values.get(id)) > FEW + size) {
      // A listing that nobody continues must not collect changes for good.
      TextTable<V> copy = new TextTable<>(prefix);
      values.forEach(copy::set);
      open.endWith(copy);
      log = null;
    }
    V before = values.set(id, value);
    if ((before == null) != (value == null)) {
      keyChanged(id);
    }
    return before;
  }

  /** Begins a listing. It counts as a change: no other one may run meanwhile. */
  Listing<V> list() {
    Listing.Log<V> open = log == null ? null : log.get();
    if (open == null) {
      open = new Listing.Log<>();
      log = new WeakReference<>(open);
    }
    return new Listing<>(this, open);
  }

  private synchronized void keyChanged(String id) {
    size = values.size();
    sorted = false;
    if (changed != null && changed.size() < FEW + keys.size() / 4) {
      changed.add(id);
    } else {
      changed = null;
    }
  }
}
