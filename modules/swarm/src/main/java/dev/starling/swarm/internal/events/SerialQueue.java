package dev.starling.swarm.internal.events;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue between the event loop and code of users. Its items are handled on an executor,
 * in order and one at a time. A subclass decides what happens to an item that does not fit.
 *
 * <p>Thread-safe. The queue is its own lock, so a subclass can join several calls in a {@code
 * synchronized} block. After adding items, it calls {@link #wake} outside of that block.
 *
 * @param <T> the type of the items
 */
public abstract class SerialQueue<T extends SerialQueue.Item> {
  /** Something that waits in a queue. */
  public interface Item {
    /** Returns the memory that it holds while it waits. Must not change. */
    long bytes();
  }

  private final Executor executor;
  private final int maxItems;
  private final long maxBytes;
  private final Deque<T> urgent = new ArrayDeque<>(0);
  private final Deque<T> items = new ArrayDeque<>();
  private long bytes;

  /**
   * Whether the last item that was not urgent has {@linkplain #waitingElsewhere waited elsewhere}.
   */
  private boolean ownTurn;

  /** Whether a run is scheduled or under way. Written only with the lock. */
  private volatile boolean running;

  /** Creates an empty queue. A single item may be larger than {@code maxBytes}. */
  protected SerialQueue(Executor executor, int maxItems, long maxBytes) {
    this.executor = executor;
    this.maxItems = maxItems;
    this.maxBytes = maxBytes;
  }

  /** Handles an item, without the lock. */
  protected abstract void handle(T item);

  /** Called with the lock, when an item leaves the queue to be handled. */
  protected void taken(T item) {}

  /** Called without the lock, when a run has handled all that it could. */
  protected void drained() {}

  /**
   * Returns an item that waits elsewhere, and takes turns with those that are not urgent. Called
   * with the lock. It stays there until it is handled.
   */
  protected @Nullable T waitingElsewhere() {
    return null;
  }

  /** Returns whether items must wait for now. Its answer may change only with the lock. */
  protected boolean isPaused() {
    return false;
  }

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

  /** Same as {@link #force}, but the item overtakes all that are not urgent, and is not counted. */
  protected final synchronized void forceUrgent(T item) {
    urgent.add(item);
  }

  /** Returns the newest item that waits and is not urgent; null if there is none. */
  protected final synchronized @Nullable T last() {
    return items.peekLast();
  }

  /** Returns the number of items that wait. */
  protected final synchronized int size() {
    return items.size();
  }

  /** Returns the memory of the items that wait. */
  protected final synchronized long bytes() {
    return bytes;
  }

  /** Drops all items that are not urgent. */
  protected final synchronized void clear() {
    items.clear();
    bytes = 0;
  }

  /** Removes and returns the oldest urgent items, as long as they meet a condition. */
  protected final synchronized List<T> dropUrgentWhile(Predicate<T> condition) {
    List<T> dropped = new ArrayList<>();
    while (!urgent.isEmpty() && condition.test(urgent.element())) {
      dropped.add(urgent.remove());
    }
    return dropped;
  }

  /**
   * Starts to handle the items, unless that is under way.
   *
   * @return false if the executor has refused, as it does once the swarm has closed
   */
  protected final boolean wake() {
    if (!running && start()) {
      try {
        executor.execute(this::run);
      } catch (RejectedExecutionException e) {
        abort();
        return false;
      }
    }
    return true;
  }

  private synchronized boolean start() {
    return !running && keepRunning();
  }

  private synchronized boolean keepRunning() {
    boolean hasWork =
        !isPaused() && !(urgent.isEmpty() && items.isEmpty() && waitingElsewhere() == null);
    running = hasWork;
    return hasWork;
  }

  private synchronized void abort() {
    running = false;
  }

  private void run() {
    try {
      do {
        for (T item = next(); item != null; item = next()) {
          handle(item);
        }
        drained();
      } while (keepRunning());
    } catch (RuntimeException | Error e) {
      abort();
      throw e;
    }
  }

  private synchronized @Nullable T next() {
    if (isPaused()) {
      return null;
    }
    T item = urgent.poll();
    if (item == null) {
      item = ownTurn && !items.isEmpty() ? null : waitingElsewhere();
      ownTurn = item != null;
    }
    if (item == null) {
      item = items.poll();
      bytes -= item == null ? 0 : item.bytes();
    }
    if (item != null) {
      taken(item);
    }
    return item;
  }
}
