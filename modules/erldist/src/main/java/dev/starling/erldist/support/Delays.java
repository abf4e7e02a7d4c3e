package dev.starling.erldist.support;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A timer for code that has no event loop. The timer of {@link CompletableFuture} belongs to the
 * common pool: the program can block it, and its thread never ends. This one's ends when idle.
 */
public final class Delays {
  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(1, Daemons.shared("starling-timer"));

  static {
    TIMER.setKeepAliveTime(1, TimeUnit.SECONDS);
    TIMER.allowCoreThreadTimeOut(true);
    TIMER.setRemoveOnCancelPolicy(true);
  }

  private Delays() {}

  /** Runs a task, which must not block, after a delay. */
  public static Future<?> after(Duration delay, Runnable task) {
    return TIMER.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Returns the future, and fails it with a {@link TimeoutException} unless it ends in time. */
  public static <T extends @Nullable Object> CompletableFuture<T> limit(
      CompletableFuture<T> future, Duration timeout) {
    Future<?> timer = after(timeout, () -> future.completeExceptionally(new TimeoutException()));
    var _ = future.whenComplete((_, _) -> timer.cancel(false));
    return future;
  }
}
