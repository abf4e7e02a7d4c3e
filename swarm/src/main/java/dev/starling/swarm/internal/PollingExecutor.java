package dev.starling.swarm.internal;

import dev.starling.erldist.internal.PollingPause;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes tasks to a pool of threads. While tasks follow each other closely, the thread of one task
 * polls for the next one before it returns to the pool. Waking a thread would take longer than the
 * round trip of a message. Event loops poll for the same reason.
 *
 * <p>At most one thread polls, and no task waits for another one. On a busy machine, a {@link
 * PollingPause} suspends the polling.
 */
final class PollingExecutor implements Executor {
  static final long POLL_NANOS = 200_000;

  /** Polling starts after this many pauses between tasks that were below {@link #POLL_NANOS}. */
  static final int MIN_SHORT_PAUSES = 2;

  @SuppressWarnings("UnnecessaryLambda") // A marker, which is compared by identity.
  private static final Runnable POLLING = () -> {};

  private final Executor pool;
  private final LongSupplier nanoClock;
  private final PollingPause pause;

  /** Null if no thread polls; otherwise {@link #POLLING}, or the task for that thread. */
  private final AtomicReference<@Nullable Runnable> next = new AtomicReference<>();

  /** Counts short pauses. A long pause halves the count, so polling stops after at most two. */
  private final AtomicInteger shortPauses = new AtomicInteger();

  private volatile long idleSinceNanos;

  PollingExecutor(Executor pool, LongSupplier nanoClock) {
    this.pool = pool;
    this.nanoClock = nanoClock;
    this.pause = new PollingPause(nanoClock.getAsLong());
    this.idleSinceNanos = nanoClock.getAsLong() - POLL_NANOS;
  }

  /** Returns the pool itself on a single processor, where polling would delay the event loop. */
  static Executor on(Executor pool) {
    return Runtime.getRuntime().availableProcessors() > 1
        ? new PollingExecutor(pool, System::nanoTime)
        : pool;
  }

  @Override
  public void execute(Runnable task) {
    if (nanoClock.getAsLong() - idleSinceNanos >= POLL_NANOS) {
      shortPauses.set(shortPauses.get() / 2);
    } else if (shortPauses.get() < 2 * MIN_SHORT_PAUSES) {
      shortPauses.incrementAndGet();
    }
    if (!next.compareAndSet(POLLING, task)) {
      pool.execute(() -> runAndPoll(task));
    }
  }

  private void runAndPoll(Runnable first) {
    for (Runnable task = first; task != null; task = poll()) {
      task.run();
      // Clears the interrupt flag for the next task.
      var unused = Thread.interrupted();
    }
  }

  /** Returns the next task, or null if none arrives soon. */
  @SuppressWarnings("ThreadPriorityCheck") // Yielding only affects how fast a task is found.
  private @Nullable Runnable poll() {
    long startNanos = nanoClock.getAsLong();
    idleSinceNanos = startNanos;
    if (shortPauses.get() < MIN_SHORT_PAUSES
        || !pause.isOver(startNanos)
        || !next.compareAndSet(null, POLLING)) {
      return null;
    }
    long nowNanos = startNanos;
    while (next.get() == POLLING && nowNanos - startNanos < POLL_NANOS) {
      long beforeNanos = nowNanos;
      Thread.yield();
      nowNanos = nanoClock.getAsLong();
      pause.yielded(beforeNanos, nowNanos);
    }
    Runnable task = next.getAndSet(null);
    return task == POLLING ? null : task;
  }
}
