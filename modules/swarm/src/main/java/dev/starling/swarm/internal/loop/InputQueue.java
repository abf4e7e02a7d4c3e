package dev.starling.swarm.internal.loop;

import io.netty.util.concurrent.EventExecutor;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Passes inputs from other threads to an event loop, in order and in batches. A fast writer can
 * queue tens of thousands of inputs. If each input were a task of the loop, timers and outgoing
 * messages would wait behind all of them. Adjacent inputs that are {@link Mergeable} are handled as
 * one.
 *
 * <p>Thread-safe. The {@link Backlog} limits the memory of the writes and messages in it.
 */
public final class InputQueue<T> {
  static final int INPUTS_PER_TASK = 256;

  /** An input that can take over the work of the inputs behind it. */
  public interface Mergeable {
    /**
     * Takes over the work of the next input, which is then not handled. Runs on the loop, and must
     * not throw.
     *
     * @return false if that input has to be handled on its own
     */
    boolean merge(Object next);
  }

  private final EventExecutor loop;
  private final Consumer<T> handler;
  private final Queue<T> waiting = new ConcurrentLinkedQueue<>();

  private final Queue<T> urgent = new ConcurrentLinkedQueue<>();

  /** Whether {@link #handleSome} is scheduled and has not started yet. */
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
    return add(input, waiting);
  }

  /** Same as {@link #add} for an input that overtakes all those of that method. */
  boolean addUrgent(T input) {
    return add(input, urgent);
  }

  private boolean add(T input, Queue<T> queue) {
    if (loop.isShutdown()) {
      return false;
    }
    queue.add(input);
    return schedule() || !queue.remove(input);
  }

  /** Schedules all queued inputs, so that they run before any task submitted after this call. */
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
    handleUrgent();
    T input = waiting.poll();
    for (int taken = 1; input != null; taken++) {
      T next = taken < atMost ? waiting.poll() : null;
      if (next == null || !(input instanceof Mergeable first && first.merge(next))) {
        handleUrgent();
        handler.accept(input);
        input = next;
      }
    }
  }

  private void handleUrgent() {
    for (T input = urgent.poll(); input != null; input = urgent.poll()) {
      handler.accept(input);
    }
  }
}
