package dev.starling.swarm.internal.events;

import dev.starling.erldist.callback.OffloadedFuture;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Passes a limited number of tasks to a pool at a time. Further ones wait without a thread.
 *
 * <p>A task that waits for the node may need a later task, as when two nodes call each other. So it
 * exchanges its place for a spare one, while there are any, and keeps that to its end.
 */
final class FunctionExecutor implements Executor {
  private final Executor pool;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int freePlaces;
  private int freeSpares;

  private static final class Place {
    boolean isSpare;
  }

  FunctionExecutor(Executor pool, int places, int spares) {
    this.pool = pool;
    this.freePlaces = places;
    this.freeSpares = spares;
  }

  @Override
  public synchronized void execute(Runnable task) {
    waiting.add(task);
    startNext();
  }

  private void startNext() {
    if (freePlaces > 0 && !waiting.isEmpty()) {
      freePlaces--;
      Runnable task = waiting.remove();
      pool.execute(() -> run(task));
    }
  }

  private void run(Runnable task) {
    Place place = new Place();
    try {
      ScopedValue.where(OffloadedFuture.BEFORE_WAIT, () -> exchange(place)).run(task);
    } finally {
      free(place);
    }
  }

  private synchronized void exchange(Place place) {
    if (!place.isSpare && freeSpares > 0) {
      free(place);
      freeSpares--;
      place.isSpare = true;
    }
  }

  private synchronized void free(Place place) {
    if (place.isSpare) {
      freeSpares++;
    } else {
      freePlaces++;
      startNext();
    }
  }
}
