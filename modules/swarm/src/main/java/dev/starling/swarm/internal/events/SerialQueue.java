package dev.starling.swarm.internal.events;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue between the event loop and code of users. Its items are handled on an executor,
 * in order and one at a time. A subclass decides what happens to an item that does not fit.
 *
 * @param <T> the type of the items
 */
public abstract class SerialQueue<T extends SerialQueue.Item> extends SerialRunner<T> {
  /** Something that waits in a queue. */
  public interface Item {
    /** Returns the memory that it holds while it waits. Must not change. */
    long bytes();
  }

  private final int maxItems;
  private final long maxBytes;
  private final Deque<T> items = new ArrayDeque<>();
  private long bytes;

  /** Creates an empty queue. A single item may be larger than {@code maxBytes}. */
  protected SerialQueue(Executor executor, int maxItems, long maxBytes) {
    super(executor);
    this.maxItems = maxItems;
    this.maxBytes = maxBytes;
  }

  /** Called with the lock, when an item leaves the queue to be handled. */
  protected void taken(T item) {}

  /** Adds an item, or returns false if a bound is reached. */
  protected final synchronized boolean offer(T item) {
    boolean fits = items.size() < maxItems && (bytes == 0 || item.bytes() <= maxBytes - bytes);
    if (fits) {
      force(item);
    }
    return fits;
  }

  /** Adds an item even if a bound is reached. The caller limits the number of these. */
  protected final synchronized void force(T item) {
    items.add(item);
    bytes += item.bytes();
  }

  /** Returns the newest item that waits; null if there is none. */
  protected final synchronized @Nullable T last() {
    return items.peekLast();
  }

  /** Returns the number of items that wait. */
  protected final synchronized int size() {
    return items.size();
  }

  @Override
  protected final boolean hasNext() {
    return !items.isEmpty();
  }

  @Override
  protected final @Nullable T next() {
    T item = items.poll();
    if (item != null) {
      bytes -= item.bytes();
      taken(item);
    }
    return item;
  }
}
