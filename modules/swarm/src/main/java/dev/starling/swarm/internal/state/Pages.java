package dev.starling.swarm.internal.state;

import dev.starling.core.slice.NameMap;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Cuts pages out of sorted entries. */
public final class Pages {
  private Pages() {}

  /** Returns a page of items that have no index. Takes more than linear time. */
  public static <T> Page<T> ofAll(Iterable<T> items, Function<T, String> key, PageQuery query) {
    TreeMap<String, T> sorted = new TreeMap<>();
    items.forEach(item -> sorted.put(key.apply(item), item));
    return cut(sorted.tailMap(start(query)).entrySet().iterator(), query, (text, item) -> item);
  }

  /**
   * Returns a page of a tree.
   *
   * @param item makes the item for an entry; returns null to leave the entry out
   */
  public static <V, T> Page<T> of(
      NameMap<V> tree, PageQuery query, BiFunction<String, V, @Nullable T> item) {
    return cut(tree.from(start(query)), query, item);
  }

  /** Returns the least key that the query can select. */
  private static String start(PageQuery query) {
    String successor = query.after().map(key -> key + '\0').orElse("");
    return successor.compareTo(query.prefix()) > 0 ? successor : query.prefix();
  }

  private static <V, T> Page<T> cut(
      Iterator<Map.Entry<String, V>> entries,
      PageQuery query,
      BiFunction<String, V, @Nullable T> item) {
    List<T> items = new ArrayList<>();
    String last = "";
    for (int examined = 0; entries.hasNext(); examined++) {
      Map.Entry<String, V> entry = entries.next();
      String key = entry.getKey();
      if (!key.startsWith(query.prefix())) {
        break;
      }
      boolean matches = key.contains(query.substring());
      if (examined == PageQuery.MAX_LIMIT || (matches && items.size() == query.limit())) {
        return new Page<>(items, Optional.of(query.after(last)));
      }
      T made = matches ? item.apply(key, entry.getValue()) : null;
      if (made != null) {
        items.add(made);
      }
      last = key;
    }
    return new Page<>(items, Optional.empty());
  }
}
