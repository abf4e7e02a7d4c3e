package dev.starling.app.cli.data;

import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import java.util.Collection;
import java.util.Collections;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Sends a write for each of many items. The node stores concurrent writes with one fsync. */
final class ParallelRequests {
  /** A node accepts 88 requests at once, also from its programs and dashboards. */
  private static final int THREADS = 16;

  /** Sends the request for one item. */
  interface Request<T> {
    void send(T item) throws NotReachableException, ApiException;
  }

  private ParallelRequests() {}

  /** Blocks until all are answered. After a failure, no further request begins. */
  static <T> void send(Collection<T> items, Request<T> request)
      throws NotReachableException, ApiException {
    Queue<T> left = new ConcurrentLinkedQueue<>(items);
    Callable<Boolean> worker =
        () -> {
          try {
            for (T item = left.poll(); item != null; item = left.poll()) {
              request.send(item);
            }
            return true;
          } finally {
            left.clear();
          }
        };
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      for (Future<Boolean> each : threads.invokeAll(Collections.nCopies(THREADS, worker))) {
        each.get();
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof NotReachableException notReachable) {
        throw notReachable;
      } else if (e.getCause() instanceof ApiException refusal) {
        throw refusal;
      }
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException("interrupted");
    } finally {
      threads.shutdownNow();
    }
  }
}
