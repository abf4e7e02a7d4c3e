package dev.starling.swarm.internal;

import dev.starling.erldist.callback.BackgroundLogger;
import io.netty.util.concurrent.EventExecutor;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs user code: listeners, message handlers, exposed functions, and functions that depend on
 * completion stages.
 *
 * <p>Uses as many daemon threads as there are busy tasks, so that a slow task does not delay
 * others. If the user provides an executor, these threads submit the tasks to it. The event loop
 * never does, because {@link Executor#execute} may block, run the task itself, or reject it.
 *
 * <p>Waking a thread takes longer than most tasks. So a thread runs many tasks in a row, and while
 * tasks wait, only one further thread is woken at a time. A thread that has just been given a
 * message also takes over the short tasks that follow it, such as the reaction to an
 * acknowledgement in the same packet. They wait for about a millisecond at most.
 *
 * <p>Every task runs: a listener whose task is lost would never be called again. One spare thread
 * runs the tasks while the operating system or a container allows no further threads.
 */
final class ListenerExecutor implements Executor, AutoCloseable {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");

  /** A thread takes over the tasks that arrive within this time after its own one. */
  static final long TAKEOVER_NANOS = 100_000;

  /** Another thread runs these tasks if they still wait after this time. */
  static final long MAX_DELAY_NANOS = 1_000_000;

  private final @Nullable Executor userExecutor;
  private final LongSupplier nanoClock;
  private final ThreadPoolExecutor own;
  private final ThreadPoolExecutor spare;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final Executor threads = PollingExecutor.on(this::start);

  /** Whether a thread was woken that has not looked for tasks yet. */
  private final AtomicBoolean woken = new AtomicBoolean();

  /** Until this time, a task of {@link #withOwnThread} is running and takes over other tasks. */
  private volatile long takeoverEndNanos;

  private volatile boolean refused;

  ListenerExecutor(@Nullable Executor userExecutor, String node) {
    this(
        userExecutor,
        task -> {
          Thread thread = new Thread(task, "starling-listener-" + node);
          thread.setDaemon(true);
          return thread;
        },
        System::nanoTime);
  }

  ListenerExecutor(@Nullable Executor userExecutor, ThreadFactory factory, LongSupplier nanoClock) {
    this.userExecutor = userExecutor;
    this.nanoClock = nanoClock;
    this.takeoverEndNanos = nanoClock.getAsLong();
    this.own =
        new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 60, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    this.spare =
        new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
    spare.prestartAllCoreThreads();
  }

  @Override
  public void execute(Runnable task) {
    executeInternal(forUser(task));
  }

  /**
   * Returns an executor that gives each task a thread of its own, so that it starts sooner. For
   * tasks that do much work at once, such as handling all messages that wait.
   */
  Executor withOwnThread() {
    return task -> {
      long startNanos = nanoClock.getAsLong();
      takeoverEndNanos = startNanos + TAKEOVER_NANOS;
      threads.execute(() -> runAndTakeOver(forUser(task), startNanos));
    };
  }

  private void runAndTakeOver(Runnable task, long startNanos) {
    task.run();
    takeoverEndNanos = startNanos;
    if (claimWaiting()) {
      // The next task must not see an interrupt of this one.
      var unused = Thread.interrupted();
      runWaiting();
    }
  }

  private Runnable forUser(Runnable task) {
    Executor executor = userExecutor;
    return executor == null ? task : () -> submit(executor, task);
  }

  /**
   * Runs a task of the swarm itself. Does not need the user's executor, whose threads may all be
   * waiting for this task.
   */
  void executeInternal(Runnable task) {
    waiting.add(task);
    wakeIfNeeded();
  }

  /**
   * Returns an executor for many short tasks that an event loop submits in a row. It wakes a thread
   * once, after the work that waits on the loop. Otherwise that thread would run after each task,
   * and take the processor from the loop.
   */
  Executor batchedOn(EventExecutor loop) {
    return new Batched(loop);
  }

  private final class Batched implements Executor {
    private final EventExecutor loop;

    // Only the event loop uses these fields.
    private boolean wakeScheduled;
    private boolean checkScheduled;

    Batched(EventExecutor loop) {
      this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
      waiting.add(forUser(task));
      if (!loop.inEventLoop() || loop.isShuttingDown()) {
        wakeIfNeeded();
      } else if (!wakeScheduled) {
        wakeScheduled = true;
        loop.execute(
            () -> {
              wakeScheduled = false;
              wakeUnlessTakenOver();
            });
      }
    }

    private void wakeUnlessTakenOver() {
      if (nanoClock.getAsLong() - takeoverEndNanos >= 0 || loop.isShuttingDown()) {
        wakeIfNeeded();
      } else if (!checkScheduled) {
        checkScheduled = true;
        var unused = loop.schedule(this::check, MAX_DELAY_NANOS, TimeUnit.NANOSECONDS);
      }
    }

    /** The thread that should take over may be blocked, or may even wait for one of the tasks. */
    private void check() {
      checkScheduled = false;
      wakeUnlessTakenOver();
    }
  }

  private void wakeIfNeeded() {
    if (claimWaiting()) {
      threads.execute(this::runWaiting);
    }
  }

  /** Returns true if tasks wait, and the caller must start {@link #runWaiting}. */
  private boolean claimWaiting() {
    return !waiting.isEmpty() && woken.compareAndSet(false, true);
  }

  private void start(Runnable task) {
    try {
      own.execute(task);
    } catch (OutOfMemoryError e) {
      woken.set(false);
      spare.execute(task);
    }
  }

  private void runWaiting() {
    woken.set(false);
    for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
      // This task may block, or throw.
      wakeIfNeeded();
      task.run();
      // The next task must not see an interrupt of this one.
      var unused = Thread.interrupted();
    }
  }

  /** Runs rejected tasks itself. */
  private void submit(Executor executor, Runnable task) {
    try {
      executor.execute(task);
    } catch (Throwable t) {
      if (!refused) {
        refused = true;
        LOG.log(
            Level.WARNING,
            "the listener executor rejected a task; rejected tasks run on threads of the swarm",
            t);
      }
      task.run();
    }
  }

  /**
   * Ends the idle threads. Tasks still run, also new ones: functions that depend on a request may
   * be submitted one after the other, long after the request has failed because the node closed.
   */
  @Override
  public void close() {
    wakeIfNeeded(); // An event loop that has ended no longer checks for waiting tasks.
    own.setKeepAliveTime(0, TimeUnit.SECONDS);
    spare.shutdown();
  }
}
