package dev.starling.swarm.internal.events;

import dev.starling.erldist.callback.PoolSeat;
import io.netty.util.concurrent.EventExecutor;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs tasks on as many threads as there are busy tasks, up to a limit. Further tasks wait; those
 * who submit them bound their number. Thread-safe.
 *
 * <p>Waking a thread takes longer than most tasks. So a thread runs many tasks in a row, and while
 * tasks wait, only one further thread is woken at a time.
 *
 * <p>A thread that waits for a stage of the node {@linkplain PoolSeat does not count}. Otherwise 64
 * functions that wait for a further stage would keep that stage from running.
 */
final class TaskPool implements Executor {
  /** So many threads can wait without counting. Further ones count. */
  static final int MAX_AWAY = 1_024;

  private final ThreadPoolExecutor threads;
  private final Executor spare;

  /** One for each further thread that may run tasks. */
  private final Permits permits;

  /** One for each further thread that may leave its seat. */
  private final Semaphore leaves = new Semaphore(MAX_AWAY);

  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  /** Whether a thread was woken that has not looked for tasks yet. */
  private final AtomicBoolean woken = new AtomicBoolean();

  /**
   * @param spare runs the tasks while the operating system allows no further threads
   */
  TaskPool(int maxThreads, ThreadFactory factory, Executor spare) {
    this.spare = spare;
    this.permits = new Permits(maxThreads);
    this.threads =
        new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 60, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
  }

  @Override
  public void execute(Runnable task) {
    waiting.add(task);
    wakeIfNeeded();
  }

  /**
   * Returns an executor for many short tasks that an event loop submits in a row. It wakes a thread
   * once, after the work that waits on the loop. Otherwise that thread would run after each task,
   * and take the processor from the loop.
   */
  Executor batchedOn(EventExecutor loop) {
    AtomicBoolean wakeScheduled = new AtomicBoolean();
    return task -> {
      waiting.add(task);
      if (!loop.inEventLoop() || loop.isShuttingDown()) {
        wakeIfNeeded();
      } else if (wakeScheduled.compareAndSet(false, true)) {
        loop.execute(() -> {
          wakeScheduled.set(false);
          wakeIfNeeded();
        });
      }
    };
  }

  private void wakeIfNeeded() {
    while (!waiting.isEmpty()
        && permits.availablePermits() > 0
        && woken.compareAndSet(false, true)) {
      if (permits.tryAcquire()) {
        wake();
        return;
      }
      // A thread that has returned its permit meanwhile has found this flag set, so look again.
      woken.set(false);
    }
  }

  private void wake() {
    try {
      threads.execute(this::runWaiting);
    } catch (OutOfMemoryError e) {
      woken.set(false);
      permits.release();
      spare.execute(() -> runAll(PoolSeat.NONE));
    }
  }

  private void runWaiting() {
    woken.set(false);
    Seat seat = new Seat();
    try {
      ScopedValue.where(PoolSeat.CURRENT, seat).run(() -> runAll(seat));
    } finally {
      seat.retake();
      permits.release();
      wakeIfNeeded();
    }
  }

  private void runAll(PoolSeat seat) {
    for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
      // This task may block, or throw.
      wakeIfNeeded();
      task.run();
      // The next task must not see an interrupt of this one.
      var unused = Thread.interrupted();
      seat.retake();
      if (seat instanceof Seat && permits.availablePermits() < 0) {
        return; // Threads have returned from their waits, so too many run.
      }
    }
  }

  private final class Seat implements PoolSeat {
    /** A structured scope passes the seat on to its threads, which have none. */
    private final Thread owner = Thread.currentThread();

    private boolean away;

    @Override
    public boolean leave() {
      if (away || !owner.equals(Thread.currentThread()) || !leaves.tryAcquire()) {
        return false;
      }
      away = true;
      permits.release();
      wakeIfNeeded();
      return true;
    }

    @Override
    public void retake() {
      if (away && owner.equals(Thread.currentThread())) {
        away = false;
        permits.overdraw();
        leaves.release();
      }
    }
  }

  @SuppressWarnings("serial") // It belongs to a running node.
  private static final class Permits extends Semaphore {
    Permits(int count) {
      super(count);
    }

    /** Takes a permit, even if none is free. */
    void overdraw() {
      reducePermits(1);
    }
  }

  /** Lets threads end as soon as they are idle. Tasks still run, also new ones. */
  void endIdleThreads() {
    wakeIfNeeded(); // An event loop that has ended no longer wakes a thread.
    threads.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
  }
}
