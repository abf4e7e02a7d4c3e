package dev.starling.swarm.internal.loop;

import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.slice.NameMap;
import dev.starling.core.value.SharedKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a map or set with a prefix, as they were at the instant when this listing began.
 *
 * <p>One thread scans the entries without a lock. Meanwhile the {@link SharedIndex} notes, with its
 * monitor, what each changed key had before. Those values then replace the scanned ones. A slow
 * reader keeps little more than a reference for each entry.
 */
final class Listing {
  private final String collectionId;
  private final String prefix;
  private final Map<String, Value.@Nullable Dictionary> replaced = new HashMap<>();

  /** What the scan has found: all keys, and a value for each that has the prefix. */
  private NameMap<Boolean> scannedKeys = NameMap.empty();

  private final List<Value.@Nullable Dictionary> scannedValues = new ArrayList<>();

  Listing(SharedKind kind, String collection, String prefix) {
    this.collectionId = SharedKey.prefix(kind, collection);
    this.prefix = prefix;
  }

  void handleChange(String id, Value.@Nullable Dictionary before) {
    if (id.startsWith(collectionId) && id.startsWith(prefix, collectionId.length())) {
      String key = id.substring(collectionId.length());
      if (!replaced.containsKey(key)) {
        replaced.put(key, before);
      }
    }
  }

  void scan(TextTable<Value.Dictionary> table, boolean withValues) {
    scannedKeys = table.keys();
    if (withValues) {
      withPrefix(scannedKeys).forEach(key -> scannedValues.add(table.get(key)));
    }
  }

  /** Returns the keys in their order. */
  Stream<String> keys() {
    return foundOrChangedKeys()
        .filter(key -> replaced.get(key) != null || !replaced.containsKey(key));
  }

  /** Returns the entries in the order of their keys. The scan must have read the values. */
  Stream<Map.Entry<String, Value.Dictionary>> entries() {
    Iterator<Value.@Nullable Dictionary> values = scannedValues.iterator();
    return foundOrChangedKeys().map(key -> entry(key, values)).filter(Objects::nonNull);
  }

  private Map.@Nullable Entry<String, Value.Dictionary> entry(
      String key, Iterator<Value.@Nullable Dictionary> values) {
    boolean wasScanned = !replaced.containsKey(key) || scannedKeys.containsKey(key);
    Value.Dictionary value = replaced.getOrDefault(key, wasScanned ? values.next() : null);
    return value == null ? null : Map.entry(key, value);
  }

  private Stream<String> foundOrChangedKeys() {
    NameMap<Boolean> all = scannedKeys;
    for (String key : replaced.keySet()) {
      all = all.with(key, true);
    }
    return withPrefix(all);
  }

  private Stream<String> withPrefix(NameMap<Boolean> keys) {
    return StreamSupport.stream(
            Spliterators.spliteratorUnknownSize(keys.from(prefix), Spliterator.ORDERED), false)
        .map(Map.Entry::getKey)
        .takeWhile(key -> key.startsWith(prefix));
  }
}
