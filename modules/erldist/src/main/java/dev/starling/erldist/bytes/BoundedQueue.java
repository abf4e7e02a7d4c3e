package dev.starling.erldist.bytes;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A queue that is bounded both in items and in bytes. Thread-safe.
 *
 * <p>At a bound, {@link #offer} rejects the new item, and {@link #addLatest} drops the oldest ones.
 *
 * @param <E> the type of the items
 */
public final class BoundedQueue<E> {
  private final int maxItems;
  private final MemoryBudget memory;
  private final LinkedBlockingQueue<Entry<E>> entries = new LinkedBlockingQueue<>();
  private final AtomicInteger size = new AtomicInteger();

  private record Entry<E>(E item, long bytes) {}

  /**
   * Creates an empty queue.
   *
   * @param memory the budget for the items; may be shared with other queues
   */
  public BoundedQueue(int maxItems, MemoryBudget memory) {
    this.maxItems = maxItems;
    this.memory = memory;
  }

  /**
   * Adds an item, or returns false if a bound is reached.
   *
   * @param bytes the approximate memory use of the item
   */
  public boolean offer(E item, long bytes) {
    if (size.incrementAndGet() > maxItems || !memory.reserve(bytes)) {
      size.decrementAndGet();
      return false;
    }
    entries.add(new Entry<>(item, bytes));
    return true;
  }

  /**
   * Adds an item, and drops the oldest ones until it fits. Drops the new item instead if it exceeds
   * the whole budget. Only for queues that do not share their budget.
   */
  public void addLatest(E item, long bytes) {
    if (bytes <= memory.maxBytes()) {
      while (!offer(item, bytes)) {
        poll();
      }
    }
  }

  /** Returns a new list of the items, oldest first. */
  public List<E> items() {
    List<E> items = new ArrayList<>();
    entries.forEach(entry -> items.add(entry.item()));
    return items;
  }

  /** Removes and returns the oldest item, or returns null if the queue is empty. */
  public @Nullable E poll() {
    return taken(entries.poll());
  }

  /**
   * Removes and returns the oldest item. Waits up to {@code nanos} nanoseconds for one, and returns
   * null if none arrives.
   */
  public @Nullable E poll(long nanos) throws InterruptedException {
    return taken(entries.poll(nanos, TimeUnit.NANOSECONDS));
  }

  private @Nullable E taken(@Nullable Entry<E> entry) {
    if (entry == null) {
      return null;
    }
    size.decrementAndGet();
    memory.release(entry.bytes());
    return entry.item();
  }
}
