package dev.starling.swarm.internal.beam;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs a limited number of tasks at the same time, in the order in which they were submitted. */
public final class BoundedExecutor implements Executor {
  static final int MAX_WAITING = 1_000;

  private final Executor executor;
  private final int maxRunning;
  private final int maxWaiting;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int running;

  public BoundedExecutor(Executor executor, int maxRunning) {
    this(executor, maxRunning, MAX_WAITING);
  }

  BoundedExecutor(Executor executor, int maxRunning, int maxWaiting) {
    this.maxWaiting = maxWaiting;
    this.executor = executor;
    this.maxRunning = maxRunning;
  }

  /**
   * Runs a task now or later.
   *
   * @throws RejectedExecutionException if too many tasks wait
   */
  @Override
  public void execute(Runnable task) {
    synchronized (this) {
      if (running >= maxRunning) {
        if (waiting.size() >= maxWaiting) {
          throw new RejectedExecutionException(
              "this node has " + maxWaiting + " waiting requests, the maximum; try again later");
        }
        waiting.add(task);
        return;
      }
      running++;
    }
    executor.execute(() -> runAll(task));
  }

  private void runAll(Runnable first) {
    for (@Nullable Runnable next = first; next != null; next = next()) {
      next.run();
    }
  }

  private synchronized @Nullable Runnable next() {
    Runnable next = waiting.poll();
    if (next == null) {
      running--;
    }
    return next;
  }
}
