package dev.starling.core.slice;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map that is sorted by its text keys. A changed copy shares all but a logarithmic
 * number of nodes with the original, so the event loop can publish one after each change. The JDK
 * has no such map.
 *
 * <p>This is a weight-balanced tree with the parameters 3 and 2. Source: Y. Hirai and K. Yamamoto,
 * Balancing Weight-Balanced Trees, 2011.
 */
@SuppressWarnings("JdkObsolete") // No reader needs the further methods of NavigableMap.
public final class NameMap<V> extends AbstractMap<String, V> implements SortedMap<String, V> {
  private static final NameMap<?> EMPTY = new NameMap<>(null);

  /** Neither side of a node weighs more than this many times the other. */
  private static final int DELTA = 3;

  /** From this ratio of the inner to the outer grandchild on, a rotation is a double one. */
  private static final int GAMMA = 2;

  private record Node<V>(
      String key, V value, @Nullable Node<V> left, @Nullable Node<V> right, int size) {
    Node<V> over(@Nullable Node<V> newLeft, @Nullable Node<V> newRight) {
      return new Node<>(key, value, newLeft, newRight, weight(newLeft) + weight(newRight) - 1);
    }
  }

  private final @Nullable Node<V> root;

  private NameMap(@Nullable Node<V> root) {
    this.root = root;
  }

  @SuppressWarnings("unchecked") // It has no values.
  public static <V> NameMap<V> empty() {
    return (NameMap<V>) EMPTY;
  }

  /** Builds a tree from all entries at once, which is faster than adding them one by one. */
  public static <T, V> NameMap<V> copyOf(Map<String, T> entries, Function<T, V> value) {
    return copyOf(entries::forEach, key -> key, value);
  }

  /** Same as the other {@code copyOf} with other keys. */
  public static <T, V> NameMap<V> copyOf(
      Consumer<BiConsumer<String, T>> entries, UnaryOperator<String> key, Function<T, V> value) {
    List<Map.Entry<String, V>> sorted = new ArrayList<>();
    entries.accept((text, each) -> sorted.add(Map.entry(key.apply(text), value.apply(each))));
    sorted.sort(Map.Entry.comparingByKey());
    // A concurrent map may return a key twice if it is removed and added again meanwhile.
    int size = 0;
    for (int i = 0; i < sorted.size(); i++) {
      if (size == 0 || !sorted.get(i).getKey().equals(sorted.get(size - 1).getKey())) {
        sorted.set(size++, sorted.get(i));
      }
    }
    return new NameMap<>(build(sorted, 0, size));
  }

  private static <V> @Nullable Node<V> build(List<Map.Entry<String, V>> sorted, int from, int to) {
    if (from == to) {
      return null;
    }
    int middle = (from + to) >>> 1;
    Map.Entry<String, V> entry = sorted.get(middle);
    return new Node<>(
        entry.getKey(),
        entry.getValue(),
        build(sorted, from, middle),
        build(sorted, middle + 1, to),
        to - from);
  }

  @Override
  public int size() {
    return weight(root) - 1;
  }

  @Override
  public @Nullable V get(@Nullable Object key) {
    Node<V> node = root;
    while (node != null && key instanceof String text) {
      int order = text.compareTo(node.key);
      if (order == 0) {
        return node.value;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return get(key) != null;
  }

  /** Returns a copy in which {@code key} has that value, or none if it is null. */
  public NameMap<V> with(String key, @Nullable V value) {
    return new NameMap<>(with(root, key, value));
  }

  private static <V> @Nullable Node<V> with(@Nullable Node<V> node, String key, @Nullable V value) {
    if (node == null) {
      return value == null ? null : new Node<>(key, value, null, null, 1);
    }
    int order = key.compareTo(node.key);
    if (order < 0) {
      return balance(node, with(node.left, key, value), node.right);
    } else if (order > 0) {
      return balance(node, node.left, with(node.right, key, value));
    } else if (value != null) {
      return new Node<>(key, value, node.left, node.right, node.size);
    } else if (node.right == null) {
      return node.left;
    }
    Node<V> successor = node.right;
    while (successor.left != null) {
      successor = successor.left;
    }
    return balance(successor, node.left, with(node.right, successor.key, null));
  }

  /** Returns a copy with other values for the same keys. */
  NameMap<V> withEach(BiFunction<String, V, V> change) {
    return new NameMap<>(withEach(root, change));
  }

  private static <V> @Nullable Node<V> withEach(
      @Nullable Node<V> node, BiFunction<String, V, V> change) {
    return node == null
        ? null
        : new Node<>(
            node.key,
            change.apply(node.key, node.value),
            withEach(node.left, change),
            withEach(node.right, change),
            node.size);
  }

  /** Joins two trees that were in balance before one of them gained or lost one entry. */
  private static <V> Node<V> balance(Node<V> top, @Nullable Node<V> left, @Nullable Node<V> right) {
    if (right != null && weight(right) > DELTA * weight(left)) {
      if (weight(right.left) < GAMMA * weight(right.right)) {
        return right.over(top.over(left, right.left), right.right);
      }
      Node<V> inner = Objects.requireNonNull(right.left);
      return inner.over(top.over(left, inner.left), right.over(inner.right, right.right));
    } else if (left != null && weight(left) > DELTA * weight(right)) {
      if (weight(left.right) < GAMMA * weight(left.left)) {
        return left.over(left.left, top.over(left.right, right));
      }
      Node<V> inner = Objects.requireNonNull(left.right);
      return inner.over(left.over(left.left, inner.left), top.over(inner.right, right));
    }
    return top.over(left, right);
  }

  private static int weight(@Nullable Node<?> node) {
    return node == null ? 1 : node.size + 1;
  }

  /** Returns the values in the order of their keys, as a {@link LazyList}. */
  List<V> toList() {
    return new LazyList<>(
        size(),
        () -> {
          List<V> all = new ArrayList<>(size());
          collect(root, all);
          return all;
        });
  }

  private void collect(@Nullable Node<V> top, List<V> all) {
    for (Node<V> node = top; node != null; node = node.right) {
      collect(node.left, all);
      all.add(node.value);
    }
  }

  /** Returns the entries whose keys are at least {@code start}, in ascending order. */
  public Iterator<Map.Entry<String, V>> from(String start) {
    return new Ascending<>(root, start);
  }

  @Override
  public Set<Map.Entry<String, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Map.Entry<String, V>> iterator() {
        return from("");
      }

      @Override
      public int size() {
        return NameMap.this.size();
      }
    };
  }

  @Override
  public @Nullable Comparator<? super String> comparator() {
    return null;
  }

  @Override
  public String firstKey() {
    return copy().firstKey();
  }

  @Override
  public String lastKey() {
    return copy().lastKey();
  }

  @Override
  public SortedMap<String, V> headMap(String to) {
    return copy().headMap(to);
  }

  @Override
  public SortedMap<String, V> tailMap(String from) {
    return copy().tailMap(from);
  }

  @Override
  public SortedMap<String, V> subMap(String from, String to) {
    return copy().subMap(from, to);
  }

  /** Ranges take time for each key. */
  private SortedMap<String, V> copy() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(this));
  }

  private static final class Ascending<V> implements Iterator<Map.Entry<String, V>> {
    /** The nodes that are still to come, each together with its right side. */
    private final Deque<Node<V>> path = new ArrayDeque<>();

    Ascending(@Nullable Node<V> root, String start) {
      Node<V> node = root;
      while (node != null) {
        if (node.key.compareTo(start) >= 0) {
          path.push(node);
          node = node.left;
        } else {
          node = node.right;
        }
      }
    }

    @Override
    public boolean hasNext() {
      return !path.isEmpty();
    }

    @Override
    public Map.Entry<String, V> next() {
      Node<V> next = path.poll();
      if (next == null) {
        throw new NoSuchElementException();
      }
      for (Node<V> node = next.right; node != null; node = node.left) {
        path.push(node);
      }
      return Map.entry(next.key, next.value);
    }
  }
}
