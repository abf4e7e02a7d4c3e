package dev.starling.swarm.internal.loop;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import org.jspecify.annotations.Nullable;

/**
 * The maps and sets of a {@link SharedIndex}, which guards the changes. Readers see each change at
 * once. The ids and values are the objects of the store, not copies.
 */
final class CollectionIndex {
  /** The field of a stored {@link SharedEntry} that has its value. */
  private static final Value VALUE = Value.of("value");

  private final TextTable<TextTable<Value.Dictionary>> maps = new TextTable<>();
  private final TextTable<TextTable<Value.Dictionary>> sets = new TextTable<>();

  /** The collection that changed last, unless it is empty. It is likely to change next, too. */
  private @Nullable TextTable<Value.Dictionary> recent;

  /**
   * Sets or removes an entry, and returns its previous value. Ignores a key that belongs to no map
   * or set, and treats a value that is no {@link SharedEntry} as absent.
   *
   * @param key one that {@link SharedKey#isShared}
   */
  Value.@Nullable Dictionary set(OverlayKey key, Value.@Nullable Dictionary value) {
    Value.Dictionary entry = valueOf(value) == null ? null : value;
    if (entry != null && recent != null && recent.covers(key.id())) {
      return recent.set(key.id(), entry);
    }
    SharedKey place = SharedKey.of(key);
    if (place == null || place.kind() == SharedKind.COUNTER) {
      return null;
    }
    TextTable<TextTable<Value.Dictionary>> tables = tables(place.kind());
    TextTable<Value.Dictionary> table = tables.get(place.collection());
    if (table == null) {
      table = new TextTable<>(SharedKey.prefix(place.kind(), place.collection()));
    }
    Value.Dictionary before = table.set(key.id(), entry);
    recent = table.size() == 0 ? null : table;
    tables.set(place.collection(), recent);
    return before;
  }

  /** Returns the value of a key of a map, or of an element of a set. */
  @Nullable Value get(SharedKind kind, String collection, String key) {
    TextTable<Value.Dictionary> table = tables(kind).get(collection);
    return table == null ? null : valueOf(table.get(key));
  }

  /** Returns the whole {@link SharedEntry}. */
  Value.@Nullable Dictionary entry(SharedKind kind, String collection, String key) {
    TextTable<Value.Dictionary> table = tables(kind).get(collection);
    return table == null ? null : table.get(key);
  }

  static @Nullable Value valueOf(Value.@Nullable Dictionary stored) {
    return stored == null ? null : stored.entries().get(VALUE);
  }

  /** Returns the collections of a kind that have an entry, by name. */
  TextTable<TextTable<Value.Dictionary>> tables(SharedKind kind) {
    return kind == SharedKind.MAP ? maps : sets;
  }
}
