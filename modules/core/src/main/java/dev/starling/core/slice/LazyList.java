package dev.starling.core.slice;

import java.util.AbstractList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.RandomAccess;
import java.util.Spliterator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list that its first reader assembles. The event loop can thus publish a long list
 * without taking time for each element. Thread-safe.
 */
public final class LazyList<E> extends AbstractList<E> implements RandomAccess {
  private final int size;
  private final Supplier<List<E>> source;
  private volatile @Nullable List<E> elements;

  /**
   * Creates a list.
   *
   * @param source reads only immutable data, since any threads may call it, also at the same time
   */
  public LazyList(int size, Supplier<List<E>> source) {
    this.size = size;
    this.source = source;
  }

  private List<E> elements() {
    List<E> current = elements;
    if (current == null) {
      current = Collections.unmodifiableList(source.get());
      elements = current;
    }
    return current;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public E get(int index) {
    return elements().get(index);
  }

  @Override
  public Iterator<E> iterator() {
    return elements().iterator();
  }

  @Override
  public Spliterator<E> spliterator() {
    return elements().spliterator();
  }
}
