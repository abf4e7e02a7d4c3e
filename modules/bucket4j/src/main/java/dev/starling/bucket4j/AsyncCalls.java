package dev.starling.bucket4j;

import dev.starling.core.api.LockException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs blocking updates for callers that must not block. The calls for one key run one after the
 * other, so a key that is busy or stalled takes only one of the threads. Thread-safe.
 */
final class AsyncCalls {
  private static final int MAX_THREADS = 64;
  private static final int MAX_CALLS = 10_000;
  private static final int IDLE_SECONDS = 10;
  private static final long MOMENT_NANOS = 1_000_000_000;

  private final Semaphore room = new Semaphore(MAX_CALLS);

  /** For each key with unfinished calls, the end of its last one. */
  private final Map<String, CompletableFuture<Boolean>> lastCalls = new ConcurrentHashMap<>();

  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          MAX_THREADS,
          MAX_THREADS,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          AsyncCalls::newThread);

  AsyncCalls() {
    threads.allowCoreThreadTimeOut(true);
  }

  private static Thread newThread(Runnable work) {
    Thread thread = new Thread(null, work, "starling-bucket4j", 0, false);
    thread.setDaemon(true);
    return thread;
  }

  <T> CompletableFuture<T> submit(String key, Deadline deadline, Supplier<T> call) {
    Objects.requireNonNull(key, "key");
    if (!room.tryAcquire()) {
      return CompletableFuture.failedFuture(
          new LockException(
              LockException.Reason.FULL,
              MAX_CALLS + " asynchronous calls of buckets already wait"));
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    Runnable task =
        () -> {
          begun.complete(true);
          // Under overload, each call gets its turn just before its deadline. None would finish.
          long momentNanos = Math.min(deadline.timeoutNanos(), MOMENT_NANOS);
          failUnlessDone(
              result, Math.max(deadline.remainingNanos(), momentNanos), deadline, result);
          try {
            result.complete(callAndEnd(key, call, ended));
          } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
          }
        };
    CompletableFuture<Boolean> previous = lastCalls.put(key, ended);
    if (previous == null) {
      threads.execute(task);
    } else {
      var unused = previous.thenRunAsync(task, threads);
    }
    failUnlessDone(begun, deadline.remainingNanos(), deadline, result);
    return result;
  }

  /** The caller's stages must not block the JDK's one timer, and our threads may all be waiting. */
  private static void failUnlessDone(
      CompletableFuture<?> step, long withinNanos, Deadline deadline, CompletableFuture<?> result) {
    Runnable fail = () -> result.completeExceptionally(deadline.exceeded("the update goes on"));
    var unused =
        step.handle((value, failure) -> false)
            .completeOnTimeout(true, withinNanos, TimeUnit.NANOSECONDS)
            .thenAccept(
                isLate -> {
                  if (isLate) {
                    ForkJoinPool.commonPool().execute(fail);
                  }
                });
  }

  /** Lets the next call begin before the caller's stages run, since these may wait for it. */
  private <T> T callAndEnd(String key, Supplier<T> call, CompletableFuture<Boolean> ended) {
    try {
      return call.get();
    } finally {
      room.release();
      lastCalls.remove(key, ended);
      ended.complete(true);
    }
  }
}
