package dev.starling.swarm.internal.host;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A limit on requests that wait, of which the queue of one key or lock cannot take all: it grows
 * only while it has fewer places than are free. So one flood leaves half of the places, and n
 * floods together leave about one part in n + 1. Thread-safe.
 *
 * @param <Q> names a queue
 */
public final class FairPlaces<Q> {
  /** A request takes one more place for so many bytes that it holds. */
  private static final int BYTES_OF_A_PLACE = 8 << 10;

  private final Map<Q, Integer> byQueue = new HashMap<>();
  private int free;

  public FairPlaces(int size) {
    this.free = size;
  }

  /**
   * Takes the places of a request that holds so many bytes, unless one of its queues has its share.
   * They count for each queue.
   */
  public synchronized boolean tryTake(List<Q> queues, int bytes) {
    if (queues.stream().anyMatch(queue -> byQueue.getOrDefault(queue, 0) >= free)) {
      return false;
    }
    change(queues, placesFor(bytes));
    return true;
  }

  /** Gives back what {@link #tryTake} has taken with these arguments. */
  public synchronized void release(List<Q> queues, int bytes) {
    change(queues, -placesFor(bytes));
  }

  private void change(List<Q> queues, int places) {
    free -= places;
    for (Q queue : queues) {
      byQueue.merge(queue, places, (had, more) -> had + more == 0 ? null : had + more);
    }
  }

  private static int placesFor(int bytes) {
    return 1 + bytes / BYTES_OF_A_PLACE;
  }
}
