package dev.starling.swarm.internal.host;

import java.util.HashMap;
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

  /** Takes the places of a request that holds so many bytes, unless its queue has its share. */
  public synchronized boolean tryTake(Q queue, int bytes) {
    if (byQueue.getOrDefault(queue, 0) >= free) {
      return false;
    }
    change(queue, placesFor(bytes));
    return true;
  }

  /** Gives back what {@link #tryTake} has taken with these arguments. */
  public synchronized void release(Q queue, int bytes) {
    change(queue, -placesFor(bytes));
  }

  private void change(Q queue, int places) {
    free -= places;
    byQueue.merge(queue, places, (had, more) -> had + more == 0 ? null : had + more);
  }

  private static int placesFor(int bytes) {
    return 1 + bytes / BYTES_OF_A_PLACE;
  }
}
