package dev.starling.swarm.internal.events;

import dev.starling.erldist.support.Daemons;
import io.netty.util.concurrent.EventExecutor;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs each busy task on a thread of its own, so tasks can wait for each other in any way. Those
 * who submit tasks bound their number. Thread-safe.
 *
 * <p>The first threads are platform threads, because virtual ones that compute keep other virtual
 * ones from running. Waking a thread takes longer than most tasks. So a platform thread runs many
 * tasks in a row, and while tasks wait, only one further thread is woken at a time.
 */
final class TaskPool implements Executor {
  static final int PLATFORM_THREADS = 64;
  private static final int RETRY_MILLIS = 100;

  private final ThreadPoolExecutor platform;
  private final ThreadFactory virtual;
  private final EventExecutor loop;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  /** Whether a thread was woken that has not looked for tasks yet. */
  private final AtomicBoolean woken = new AtomicBoolean();

  /** Whether the loop will wake a thread after its present work. */
  private final AtomicBoolean wakeScheduled = new AtomicBoolean();

  /**
   * Starts one thread, which stays. So tasks also run while the operating system allows no further
   * threads.
   */
  TaskPool(String name, ThreadFactory platformThreads, EventExecutor loop) {
    this.loop = loop;
    this.virtual = Daemons.virtual(name);
    this.platform =
        new ThreadPoolExecutor(
            1,
            PLATFORM_THREADS,
            60,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            platformThreads,
            (_, _) -> startVirtualThread());
    platform.prestartCoreThread();
  }

  @Override
  public void execute(Runnable task) {
    waiting.add(task);
    wakeIfNeeded();
  }

  /**
   * Runs one of many short tasks that the event loop submits in a row. Wakes a thread once, after
   * the work that waits on the loop. Otherwise that thread would run after each task, and take the
   * processor from the loop.
   */
  void executeBatched(Runnable task) {
    waiting.add(task);
    if (!loop.inEventLoop() || loop.isShuttingDown()) {
      wakeIfNeeded();
    } else if (wakeScheduled.compareAndSet(false, true)) {
      loop.execute(() -> {
        wakeScheduled.set(false);
        wakeIfNeeded();
      });
    }
  }

  private void wakeIfNeeded() {
    if (waiting.isEmpty() || !woken.compareAndSet(false, true)) {
      return;
    }
    try {
      platform.execute(this::runAll);
    } catch (OutOfMemoryError noThread) {
      // Busy threads go on with the waiting tasks, but one may just be becoming idle.
      if (loop.isShuttingDown()) {
        woken.set(false);
      } else {
        var _ = loop.schedule(this::wakeAgain, RETRY_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }

  private void wakeAgain() {
    woken.set(false);
    wakeIfNeeded();
  }

  /** It may wait long for a carrier, so it must not keep platform threads from being woken. */
  private void startVirtualThread() {
    woken.set(false);
    virtual.newThread(this::runNext).start();
  }

  private void runAll() {
    woken.set(false);
    while (runNext()) {
      var _ = Thread.interrupted(); // The next task must not see an interrupt of this one.
    }
  }

  private boolean runNext() {
    Runnable task = waiting.poll();
    if (task == null) {
      return false;
    }
    wakeIfNeeded(); // This task may block, or throw.
    task.run();
    return true;
  }

  /** Lets threads end as soon as they are idle. Tasks still run, also new ones. */
  void endIdleThreads() {
    wakeAgain(); // An event loop that has ended no longer wakes a thread.
    platform.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    platform.allowCoreThreadTimeOut(true);
  }
}
