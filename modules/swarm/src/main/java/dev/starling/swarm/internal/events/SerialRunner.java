package dev.starling.swarm.internal.events;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Passes items from the event loop to code of users: on an executor, and one at a time. A subclass
 * keeps the items, and chooses the next one.
 *
 * <p>Thread-safe. The runner is its own lock. After adding items in a {@code synchronized} block, a
 * subclass calls {@link #wake} outside of it.
 *
 * @param <T> the type of the items
 */
public abstract class SerialRunner<T> {
  private static final long START_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Executor executor;

  /** Whether a run is scheduled or under way. Written only with the lock. */
  private volatile boolean running;

  private volatile @Nullable Thread thread;

  protected SerialRunner(Executor executor) {
    this.executor = executor;
  }

  /** Returns whether {@link #next} has an item. Called with the lock. */
  protected abstract boolean hasNext();

  /** Removes the item to handle; null if there is none for now. Called with the lock. */
  protected abstract @Nullable T next();

  /** Handles an item, without the lock. */
  protected abstract void handle(T item);

  /** Called without the lock, when a run has handled all that it could. */
  protected void drained() {}

  /** Returns work that remains while a run is under way and a condition holds with the lock. */
  protected final Unfinished unfinishedWhile(BooleanSupplier condition) {
    long sinceNanos = System.nanoTime();
    return () -> holds(condition) && !Unfinished.awaitsStop(thread) && !isBehindCaller(sinceNanos);
  }

  /** An executor with one thread cannot start this run while another of its runs stops the node. */
  private boolean isBehindCaller(long sinceNanos) {
    return thread == null
        && System.nanoTime() - sinceNanos > START_NANOS
        && Stream.of(Thread.currentThread().getStackTrace())
            .anyMatch(frame ->
                frame.getClassName().equals(SerialRunner.class.getName())
                    && frame.getMethodName().equals("run"));
  }

  private synchronized boolean holds(BooleanSupplier condition) {
    return (running || hasNext()) && condition.getAsBoolean();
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
    thread = null;
    running = hasNext();
    return running;
  }

  private synchronized void abort() {
    thread = null;
    running = false;
  }

  private void run() {
    try {
      do {
        thread = Thread.currentThread();
        for (T item = take(); item != null; item = take()) {
          handle(item);
        }
        drained();
      } while (keepRunning());
    } catch (RuntimeException | Error e) {
      abort();
      throw e;
    }
  }

  private synchronized @Nullable T take() {
    return next();
  }
}
