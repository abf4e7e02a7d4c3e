package dev.starling.swarm.internal.events;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/** Passes a limited number of tasks to a pool at a time. Further ones wait without a thread. */
final class BoundedExecutor implements Executor {
  private final Executor pool;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int freePlaces;

  BoundedExecutor(Executor pool, int places) {
    this.pool = pool;
    this.freePlaces = places;
  }

  @Override
  public synchronized void execute(Runnable task) {
    waiting.add(task);
    startNext();
  }

  private synchronized void handleEnd() {
    freePlaces++;
    startNext();
  }

  private void startNext() {
    if (freePlaces == 0 || waiting.isEmpty()) {
      return;
    }
    freePlaces--;
    Runnable task = waiting.remove();
    pool.execute(() -> {
      try {
        task.run();
      } finally {
        handleEnd();
      }
    });
  }
}
