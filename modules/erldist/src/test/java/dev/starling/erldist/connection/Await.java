package dev.starling.erldist.connection;

import dev.starling.erldist.connection.contract.ConnectException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Waits for events on other threads, with a timeout. */
public final class Await {
  static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final long POLL_NANOS = 1_000_000;

  private Await() {}

  public static void until(String what, Callable<Boolean> condition) {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    try {
      while (!condition.call()) {
        if (System.nanoTime() > end) {
          throw new AssertionError("not within " + TIMEOUT + ": " + what);
        }
        LockSupport.parkNanos(POLL_NANOS);
      }
    } catch (Exception e) {
      throw new AssertionError("while waiting until " + what, e);
    }
  }

  public static <T> T result(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | InterruptedException | TimeoutException e) {
      throw new AssertionError("no result", e);
    }
  }

  /** Returns the exception of a dial that must fail. */
  public static ConnectException failure(CompletionStage<?> stage) {
    try {
      Object result = stage.toCompletableFuture().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      throw new AssertionError("a failure was expected, got " + result);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ConnectException failure) {
        return failure;
      }
      throw new AssertionError("no ConnectException", e);
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError("no result", e);
    }
  }
}
