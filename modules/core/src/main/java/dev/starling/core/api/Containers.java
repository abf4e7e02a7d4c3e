package dev.starling.core.api;

import static java.util.Map.entry;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The collections and maps of the JDK that values can be converted to. */
final class Containers {
  @SuppressWarnings("JdkObsolete") // A program may declare a LinkedList.
  private static final Map<Class<?>, Function<List<@Nullable Object>, Object>> COLLECTIONS =
      Map.ofEntries(
          entry(Collection.class, Collections::unmodifiableList),
          entry(List.class, Collections::unmodifiableList),
          entry(Set.class, all -> Collections.unmodifiableSet(new LinkedHashSet<>(all))),
          entry(ArrayList.class, ArrayList::new),
          entry(LinkedList.class, LinkedList::new),
          entry(Queue.class, LinkedList::new),
          entry(Deque.class, LinkedList::new),
          entry(ArrayDeque.class, ArrayDeque::new),
          entry(HashSet.class, LinkedHashSet::new),
          entry(LinkedHashSet.class, LinkedHashSet::new),
          entry(SortedSet.class, TreeSet::new),
          entry(NavigableSet.class, TreeSet::new),
          entry(TreeSet.class, TreeSet::new));

  private static final Map<Class<?>, Function<Map<@Nullable Object, @Nullable Object>, Object>>
      MAPS =
          Map.of(
              Map.class, Collections::unmodifiableMap,
              HashMap.class, LinkedHashMap::new,
              LinkedHashMap.class, LinkedHashMap::new,
              SortedMap.class, TreeMap::new,
              NavigableMap.class, TreeMap::new,
              TreeMap.class, TreeMap::new);

  private Containers() {}

  static boolean isCollection(Class<?> type) {
    return COLLECTIONS.containsKey(type);
  }

  static boolean isMap(Class<?> type) {
    return MAPS.containsKey(type);
  }

  static Object collection(Class<?> type, List<@Nullable Object> elements) {
    return create(type, COLLECTIONS.get(type), elements);
  }

  static Object map(Class<?> type, Map<@Nullable Object, @Nullable Object> entries) {
    return create(type, MAPS.get(type), entries);
  }

  private static <T> Object create(Class<?> type, @Nullable Function<T, Object> copy, T content) {
    try {
      return Objects.requireNonNull(copy).apply(content);
    } catch (RuntimeException e) { // Null, or elements without a natural order.
      throw new ValueException(type.getSimpleName() + " refused it: " + e, e);
    }
  }
}
