package dev.starling.erldist.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue for many producers and one consumer, with double buffering: producers fill the next
 * batch while the consumer empties the current one. The consumer needs the lock only once for each
 * batch, whereas the JDK's queues need an atomic instruction for each element.
 *
 * <p>Only the consumer may call {@link #peek} and {@link #poll}. All other methods are thread-safe.
 */
final class BatchQueue<T> {
  private final int batchSize;

  /** The batch that producers fill. Guarded by this queue's lock. */
  private List<@Nullable T> added = new ArrayList<>();

  /**
   * The batch that the consumer reads. The consumer holds the lock when it replaces this list, but
   * not when it clears a slot.
   */
  private List<@Nullable T> batch = List.of();

  /** Index of the next element in {@link #batch}. Consumer only. */
  private int next;

  /**
   * Producers block on this latch while their batch is full. Guarded by this queue's lock. They do
   * not use {@link Object#wait}, because that pins a virtual thread to its carrier before JDK 24.
   */
  private @Nullable CountDownLatch space;

  /** False only if both batches are empty, so callers can skip the lock for an idle queue. */
  private volatile boolean inUse;

  private volatile boolean closed;

  /**
   * @param batchSize size of the next batch at which {@link #put} waits
   */
  BatchQueue(int batchSize) {
    this.batchSize = batchSize;
  }

  /** Adds an element, even if the queue is full or closed. */
  synchronized void add(T element) {
    append(element);
  }

  /**
   * Adds an element. Blocks while the producers' batch is full.
   *
   * @return false if the queue is closed; the element is not added then
   * @throws InterruptedException if the thread is interrupted, even if it does not have to wait
   */
  boolean put(T element) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    while (true) {
      CountDownLatch awaited;
      synchronized (this) {
        if (closed) {
          return false;
        }
        if (added.size() < batchSize) {
          append(element);
          return true;
        }
        if (space == null) {
          space = new CountDownLatch(1);
        }
        awaited = space;
      }
      awaited.await();
    }
  }

  private void releaseProducers() {
    if (space != null) {
      space.countDown();
      space = null;
    }
  }

  private void append(T element) {
    added.add(element);
    if (!inUse) {
      inUse = true;
    }
  }

  /** Returns the first element without removing it, or null if the queue is empty. */
  @Nullable T peek() {
    if (next == batch.size() && inUse) {
      takeBatch();
    }
    return next < batch.size() ? batch.get(next) : null;
  }

  /** Removes and returns the first element, or returns null if the queue is empty. */
  @Nullable T poll() {
    T first = peek();
    if (first != null) {
      batch.set(next++, null);
    }
    return first;
  }

  private synchronized void takeBatch() {
    batch = added;
    next = 0;
    // A new list, because the garbage collector makes it expensive to store into an old one.
    added = new ArrayList<>(batch.size());
    inUse = !batch.isEmpty();
    releaseProducers();
  }

  /** Returns whether the queue is empty. See {@link #anyMatch}. */
  boolean isEmpty() {
    return !anyMatch(Objects::nonNull);
  }

  /**
   * Returns whether an element matches. Threads other than the consumer may still see elements that
   * it has just removed.
   */
  boolean anyMatch(Predicate<T> test) {
    if (!inUse) {
      return false;
    }
    synchronized (this) {
      return anyMatch(batch, test) || anyMatch(added, test);
    }
  }

  private boolean anyMatch(List<@Nullable T> elements, Predicate<T> test) {
    for (T element : elements) {
      if (element != null && test.test(element)) {
        return true;
      }
    }
    return false;
  }

  /** Drops the elements that the consumer has not taken yet. */
  synchronized void discardNextBatch() {
    added.clear();
    releaseProducers();
  }

  /**
   * Lets all current and later calls of {@link #put} fail. The consumer still gets the elements.
   *
   * @return false if the queue was already closed
   */
  synchronized boolean close() {
    boolean wasOpen = !closed;
    closed = true;
    releaseProducers();
    return wasOpen;
  }

  boolean isClosed() {
    return closed;
  }
}
