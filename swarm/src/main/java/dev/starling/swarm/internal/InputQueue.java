package dev.starling.swarm.internal;

import io.netty.util.concurrent.EventExecutor;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Passes inputs from other threads to an event loop, in order and a few at a time. A fast writer
 * can be tens of thousands of inputs ahead of the loop. As tasks of the loop, all of them would run
 * before its next timer, and before it sends its next answer.
 *
 * <p>Thread-safe. The {@link Backlog} limits the memory of the writes and messages in it.
 */
final class InputQueue<T> {
  static final int INPUTS_PER_TASK = 256;

  private final EventExecutor loop;
  private final Consumer<T> handler;
  private final Queue<T> waiting = new ConcurrentLinkedQueue<>();

  /** Whether the loop has a task that has not looked for inputs yet. */
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /**
   * Creates an empty queue.
   *
   * @param handler runs on the loop, and must not throw
   */
  InputQueue(EventExecutor loop, Consumer<T> handler) {
    this.loop = loop;
    this.handler = handler;
  }

  /** Returns false if the loop has ended. A loop that is ending may accept an input and drop it. */
  boolean add(T input) {
    if (loop.isShutdown()) {
      return false;
    }
    waiting.add(input);
    return schedule() || !waiting.remove(input);
  }

  /** Lets the loop handle all inputs before any task that it gets after this call. */
  void flush() {
    submit(() -> handle(Integer.MAX_VALUE));
  }

  private boolean schedule() {
    return !scheduled.compareAndSet(false, true) || submit(this::handleSome);
  }

  private boolean submit(Runnable task) {
    try {
      loop.execute(task);
      return true;
    } catch (RejectedExecutionException ended) {
      return false;
    }
  }

  private void handleSome() {
    scheduled.set(false);
    handle(INPUTS_PER_TASK);
    if (!waiting.isEmpty()) {
      schedule();
    }
  }

  private void handle(int atMost) {
    for (int i = 0; i < atMost; i++) {
      T input = waiting.poll();
      if (input == null) {
        return;
      }
      handler.accept(input);
    }
  }
}
