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
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map, sorted by name. A changed copy shares all but a logarithmic number of nodes
 * with its original, so the event loop can publish one after each change.
 *
 * <p>It is a weight-balanced tree: no side of a node is more than three times as heavy as the
 * other.
 */
@SuppressWarnings("JdkObsolete") // No reader needs the further methods of NavigableMap.
public final class NameMap<V> extends AbstractMap<String, V> implements SortedMap<String, V> {
  private static final class Node<V> {
    final String name;
    final V value;
    final @Nullable Node<V> left;
    final @Nullable Node<V> right;
    final int size;

    Node(String name, V value, @Nullable Node<V> left, @Nullable Node<V> right) {
      this.name = name;
      this.value = value;
      this.left = left;
      this.right = right;
      this.size = weight(left) + weight(right) - 1;
    }

    Node<V> above(@Nullable Node<V> lower, @Nullable Node<V> higher) {
      return new Node<>(name, value, lower, higher);
    }
  }

  private static final class Entries<V> implements Iterator<Map.Entry<String, V>> {
    private final Deque<Node<V>> path = new ArrayDeque<>();

    Entries(@Nullable Node<V> root) {
      descend(root);
    }

    private void descend(@Nullable Node<V> top) {
      for (Node<V> node = top; node != null; node = node.left) {
        path.push(node);
      }
    }

    @Override
    public boolean hasNext() {
      return !path.isEmpty();
    }

    @Override
    public Map.Entry<String, V> next() {
      Node<V> node = path.pop();
      descend(node.right);
      return Map.entry(node.name, node.value);
    }
  }

  private final @Nullable Node<V> root;

  /** Creates an empty map. */
  public NameMap() {
    this.root = null;
  }

  private NameMap(@Nullable Node<V> root) {
    this.root = root;
  }

  /** Returns a copy in which a name has that value, or none if it is null. */
  public NameMap<V> with(String name, @Nullable V value) {
    return new NameMap<>(change(root, name, value));
  }

  /** Returns a copy with other values for the same names. */
  NameMap<V> withEach(BiFunction<String, V, V> change) {
    return new NameMap<>(changeEach(root, change));
  }

  @Override
  public @Nullable V get(@Nullable Object key) {
    Node<V> node = root;
    while (node != null && key instanceof String name) {
      int order = name.compareTo(node.name);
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

  @Override
  public int size() {
    return weight(root) - 1;
  }

  /** Returns the values in the order of their names, as a {@link LazyList}. */
  List<V> toList() {
    return new LazyList<>(
        size(),
        () -> {
          List<V> all = new ArrayList<>(size());
          collect(root, all);
          return all;
        });
  }

  @Override
  public Set<Map.Entry<String, V>> entrySet() {
    return new AbstractSet<Map.Entry<String, V>>() {
      @Override
      public Iterator<Map.Entry<String, V>> iterator() {
        return new Entries<>(root);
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

  /** Ranges take time for each name. */
  private SortedMap<String, V> copy() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(this));
  }

  private void collect(@Nullable Node<V> top, List<V> all) {
    for (Node<V> node = top; node != null; node = node.right) {
      collect(node.left, all);
      all.add(node.value);
    }
  }

  private static int weight(@Nullable Node<?> node) {
    return node == null ? 1 : node.size + 1;
  }

  private @Nullable Node<V> changeEach(@Nullable Node<V> node, BiFunction<String, V, V> change) {
    return node == null
        ? null
        : new Node<>(
            node.name,
            change.apply(node.name, node.value),
            changeEach(node.left, change),
            changeEach(node.right, change));
  }

  private @Nullable Node<V> change(@Nullable Node<V> node, String name, @Nullable V value) {
    if (node == null) {
      return value == null ? null : new Node<>(name, value, null, null);
    }
    int order = name.compareTo(node.name);
    if (order < 0) {
      return balanced(node, change(node.left, name, value), node.right);
    } else if (order > 0) {
      return balanced(node, node.left, change(node.right, name, value));
    } else if (value != null) {
      return new Node<>(name, value, node.left, node.right);
    }
    Node<V> next = node.right;
    if (next == null) {
      return node.left;
    }
    while (next.left != null) {
      next = next.left;
    }
    return balanced(next, node.left, change(node.right, next.name, null));
  }

  /** Joins two trees that were in balance before one of them gained or lost a name. */
  private Node<V> balanced(Node<V> top, @Nullable Node<V> left, @Nullable Node<V> right) {
    if (right != null && weight(right) > 3 * weight(left)) {
      Node<V> inner = right.left;
      return inner == null || weight(inner) < 2 * weight(right.right)
          ? right.above(top.above(left, inner), right.right)
          : inner.above(top.above(left, inner.left), right.above(inner.right, right.right));
    } else if (left != null && weight(left) > 3 * weight(right)) {
      Node<V> inner = left.right;
      return inner == null || weight(inner) < 2 * weight(left.left)
          ? left.above(left.left, top.above(inner, right))
          : inner.above(left.above(left.left, inner.left), top.above(inner.right, right));
    }
    return top.above(left, right);
  }
}
