package dev.starling.swarm.internal.state;

import dev.starling.core.api.ValueException;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import java.lang.invoke.MethodType;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Shows shared maps and sets as the collections of {@code java.util}. */
@SuppressWarnings("FutureReturnValueIgnored") // DataFaults reports writes that fail.
public final class JavaViews {
  /** Streams must not rely on the size, which other nodes change. */
  private static final int LIVE = Spliterator.CONCURRENT | Spliterator.NONNULL;

  private JavaViews() {}

  /**
   * Returns a view of a set.
   *
   * @param type objects of other types are no elements, even if their text is that of one
   * @param clear removes all elements
   */
  public static <E> Set<E> of(SharedSet<E> set, Class<?> type, Runnable clear) {
    return new AsSet<>(set, boxed(type), clear);
  }

  private static Class<?> boxed(Class<?> type) {
    return type.isPrimitive() ? MethodType.methodType(type).wrap().returnType() : type;
  }

  private abstract static class LiveSet<E> extends AbstractSet<E> {
    @Override
    public Spliterator<E> spliterator() {
      return Spliterators.spliterator(this, LIVE | Spliterator.DISTINCT);
    }
  }

  @SuppressWarnings("unchecked") // Each cast follows a check of the type.
  private static final class AsSet<E> extends LiveSet<E> {
    private final SharedSet<E> set;
    private final Class<?> type;
    private final Runnable clear;

    AsSet(SharedSet<E> set, Class<?> type, Runnable clear) {
      this.set = set;
      this.type = type;
      this.clear = clear;
    }

    @Override
    public int size() {
      return set.size();
    }

    @Override
    public boolean contains(@Nullable Object element) {
      return element != null && type.isInstance(element) && set.contains((E) element);
    }

    @Override
    public boolean add(E element) {
      boolean isNew = !set.contains(Objects.requireNonNull(element));
      set.add(element); // Also if it is there: that ends its expiry, and wins over a removal.
      return isNew;
    }

    @Override
    public boolean remove(@Nullable Object element) {
      if (element == null || !contains(element)) {
        return false;
      }
      set.remove((E) element);
      return true;
    }

    @Override
    public void clear() {
      clear.run();
    }

    @Override
    public Iterator<E> iterator() {
      Stream<E> all = set instanceof SetView<E> own ? own.list() : set.elements().stream();
      return new Listed<>(all.iterator(), element -> element, set::remove);
    }
  }

  /** Each write of its keys, values and entries ends in a method that a subclass can replace. */
  @SuppressWarnings("unchecked") // Each cast follows a check of the type.
  abstract static class AsMap<K, V> extends AbstractMap<K, V> {
    private final SharedMap<K, V> map;
    private final Class<?> keyType;
    private final Runnable clear;

    AsMap(SharedMap<K, V> map, Class<?> keyType, Runnable clear) {
      this.map = map;
      this.keyType = boxed(keyType);
      this.clear = clear;
    }

    final boolean isKey(Object key) {
      return keyType.isInstance(key);
    }

    @Override
    public int size() {
      return map.size();
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
      return key != null && isKey(key) ? map.get((K) key).orElse(null) : null;
    }

    /** Returns null also for a value that cannot be read, so that it can be replaced. */
    private @Nullable V readable(@Nullable Object key) {
      try {
        return get(key);
      } catch (ValueException e) {
        return null;
      }
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
      try {
        return get(key) != null;
      } catch (ValueException e) {
        return true;
      }
    }

    @Override
    public @Nullable V put(K key, V value) {
      V before = readable(Objects.requireNonNull(key));
      map.put(key, Objects.requireNonNull(value));
      return before;
    }

    @Override
    public @Nullable V remove(@Nullable Object key) {
      V before = readable(key);
      var _ = removeLocally(key);
      return before;
    }

    private boolean removeLocally(@Nullable Object key) {
      if (key == null || !containsKey(key)) {
        return false;
      }
      map.remove((K) key);
      return true;
    }

    /** Returns whether the key had a value, even one that cannot be read. */
    boolean removeKey(@Nullable Object key) {
      return removeLocally(key);
    }

    /** Removes an entry that the caller has seen, unless its value has changed since. */
    boolean removeEntry(@Nullable Object key, @Nullable Object value) {
      V present = readable(key);
      return present != null && value != null && isSame(present, value) && removeLocally(key);
    }

    abstract boolean isSame(V present, Object other);

    @Override
    public void clear() {
      clear.run();
    }

    private boolean removeEntries(Predicate<Entry<K, V>> filter) {
      boolean changed = false;
      for (Entry<K, V> entry : entrySet()) {
        changed |= filter.test(entry) && removeEntry(entry.getKey(), entry.getValue());
      }
      return changed;
    }

    private <T> Iterator<T> iterate(Function<Entry<K, V>, T> part, Consumer<Entry<K, V>> remove) {
      return new Listed<>(MapView.of(map).list("").iterator(), part, remove);
    }

    /** The keys or the entries. Their bulk methods tell whether they have removed anything. */
    private abstract class Part<T> extends LiveSet<T> {
      @Override
      public int size() {
        return map.size();
      }

      @Override
      public void clear() {
        clear.run();
      }

      /** Does not go by this node's copy, which may lack an entry so far. */
      @Override
      public boolean removeAll(Collection<?> others) {
        boolean changed = false;
        for (Object other : others) {
          changed |= remove(other);
        }
        return changed;
      }

      @Override
      public boolean retainAll(Collection<?> others) {
        Objects.requireNonNull(others);
        return removeIf(own -> !others.contains(own));
      }

      @Override
      public boolean removeIf(Predicate<? super T> filter) {
        Objects.requireNonNull(filter);
        boolean changed = false;
        for (T own : this) {
          changed |= filter.test(own) && remove(own);
        }
        return changed;
      }
    }

    @Override
    public Set<K> keySet() {
      return new Part<>() {
        @Override
        public Iterator<K> iterator() {
          return iterate(Entry::getKey, entry -> removeKey(entry.getKey()));
        }

        @Override
        public boolean contains(@Nullable Object key) {
          return containsKey(key);
        }

        @Override
        public boolean remove(@Nullable Object key) {
          return removeKey(key);
        }
      };
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
      return new Part<>() {
        @Override
        public Iterator<Entry<K, V>> iterator() {
          Stream<Entry<K, V>> all =
              MapView.of(map).list("").map(entry -> new WriteThrough<>(AsMap.this, entry));
          return new Listed<>(all.iterator(), entry -> entry, this::remove);
        }

        @Override
        public boolean contains(@Nullable Object other) {
          return other instanceof Entry<?, ?> entry
              && entry.getValue() != null
              && entry.getValue().equals(readable(entry.getKey()));
        }

        @Override
        public boolean remove(@Nullable Object other) {
          return other instanceof Entry<?, ?> entry
              && removeEntry(entry.getKey(), entry.getValue());
        }
      };
    }

    @Override
    public Collection<V> values() {
      return new Values();
    }

    private final class Values extends AbstractCollection<V> {
      @Override
      public Iterator<V> iterator() {
        return iterate(Entry::getValue, entry -> removeEntry(entry.getKey(), entry.getValue()));
      }

      @Override
      public int size() {
        return map.size();
      }

      @Override
      public void clear() {
        clear.run();
      }

      @Override
      public boolean remove(@Nullable Object value) {
        for (Entry<K, V> entry : entrySet()) {
          if (entry.getValue().equals(value) && removeEntry(entry.getKey(), value)) {
            return true;
          }
        }
        return false;
      }

      @Override
      public boolean removeIf(Predicate<? super V> filter) {
        Objects.requireNonNull(filter);
        return removeEntries(entry -> filter.test(entry.getValue()));
      }

      @Override
      public boolean removeAll(Collection<?> others) {
        return removeIf(others::contains);
      }

      @Override
      public boolean retainAll(Collection<?> others) {
        return removeIf(Predicate.not(others::contains));
      }

      @Override
      public Spliterator<V> spliterator() {
        return Spliterators.spliterator(this, LIVE);
      }
    }
  }

  @SuppressWarnings("serial") // It belongs to a running node.
  private static final class WriteThrough<K, V> extends AbstractMap.SimpleEntry<K, V> {
    private final transient Map<K, V> map;

    WriteThrough(Map<K, V> map, Map.Entry<K, V> entry) {
      super(entry);
      this.map = map;
    }

    @Override
    public V setValue(V value) {
      map.put(getKey(), Objects.requireNonNull(value));
      return super.setValue(value);
    }
  }

  /** Goes through the items of one instant, and removes from the live collection. */
  private static final class Listed<I, T> implements Iterator<T> {
    private final Iterator<I> items;
    private final Function<I, T> part;
    private final Consumer<I> remove;
    private @Nullable I last;

    Listed(Iterator<I> items, Function<I, T> part, Consumer<I> remove) {
      this.items = items;
      this.part = part;
      this.remove = remove;
    }

    @Override
    public boolean hasNext() {
      return items.hasNext();
    }

    @Override
    public T next() {
      last = items.next();
      return part.apply(last);
    }

    @Override
    public void remove() {
      if (last == null) {
        throw new IllegalStateException("call next first");
      }
      remove.accept(last);
      last = null;
    }
  }
}
