package dev.starling.swarm.internal.loop;

import dev.starling.core.slice.NameMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a {@link TextTable} as they were at the instant when this listing began. One
 * thread reads them from the live table, without a lock and only as far as it needs them, and takes
 * back the changes since that instant.
 */
final class Listing<V> {
  /**
   * What the changes of a table have replaced. It knows only its last link, so a change stays in
   * memory only for the listings that have yet to pass it.
   */
  static final class Log<V> {
    private Link<V> last = new Link<>();
    private int length;

    /** Null until the log ends. Later changes do not reach this copy of the table. */
    private volatile @Nullable TextTable<V> end;

    /** Notes a change before the table shows it, and returns the number of all. */
    int add(String key, @Nullable V before) {
      Link<V> added = new Link<>();
      last.next = new Change<>(key, before, added);
      last = added;
      return ++length;
    }

    void endWith(TextTable<V> copy) {
      end = copy;
    }
  }

  private static final class Link<V> {
    volatile @Nullable Change<V> next;
  }

  private record Change<V>(String key, @Nullable V before, Link<V> rest) {}

  private final TextTable<V> table;
  private final Log<V> log;
  private final Map<String, @Nullable V> replaced = new HashMap<>();
  private Link<V> passed;

  /** The table must not change during this call. */
  Listing(TextTable<V> table, Log<V> log) {
    this.table = table;
    this.log = log;
    this.passed = log.last;
  }

  /** Returns the entries whose keys start with a text, in the order of their keys. */
  Stream<Map.Entry<String, V>> entries(String start) {
    NameMap<Boolean> keys = read(TextTable::keys);
    for (String key : replaced.keySet()) {
      keys = keys.with(key, true);
    }
    return StreamSupport.stream(
            Spliterators.spliteratorUnknownSize(keys.from(start), Spliterator.ORDERED), false)
        .map(Map.Entry::getKey)
        .takeWhile(key -> key.startsWith(start))
        .map(this::entry)
        .filter(Objects::nonNull);
  }

  private Map.@Nullable Entry<String, V> entry(String key) {
    V later = this.<@Nullable V>read(from -> from.get(key));
    V value = replaced.getOrDefault(key, later);
    return value == null ? null : Map.entry(key, value);
  }

  /** Reads a later state, and then learns all that was replaced up to that state. */
  private <T extends @Nullable Object> T read(Function<TextTable<V>, T> part) {
    T live = part.apply(table);
    TextTable<V> end = log.end;
    for (Change<V> change = passed.next; change != null; change = passed.next) {
      if (!replaced.containsKey(change.key)) {
        replaced.put(change.key, change.before);
      }
      passed = change.rest;
    }
    return end == null ? live : part.apply(end);
  }
}
