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
 * tasks wait, only one further thread is woken at a time.
 *
 * <p>Every task runs: a listener whose task is lost would never be called again. One spare thread
 * runs the tasks while the operating system or a container allows no further threads.
 */
final class ListenerExecutor implements Executor, AutoCloseable {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");

  private final @Nullable Executor userExecutor;
  private final ThreadPoolExecutor own;
  private final ThreadPoolExecutor spare;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final Executor forWaiting = PollingExecutor.on(this::start);

  /** Whether a thread was woken that has not looked for tasks yet. */
  private final AtomicBoolean woken = new AtomicBoolean();

  /** Whether {@link #batchedOn} has scheduled a wake-up. Only its event loop uses this field. */
  private boolean wakeScheduled;

  private volatile boolean refused;

  ListenerExecutor(@Nullable Executor userExecutor, String node) {
    this(
        userExecutor,
        task -> {
          Thread thread = new Thread(task, "starling-listener-" + node);
          thread.setDaemon(true);
          return thread;
        });
  }

  ListenerExecutor(@Nullable Executor userExecutor, ThreadFactory threads) {
    this.userExecutor = userExecutor;
    this.own =
        new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 60, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    this.spare =
        new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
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
    Executor threads = PollingExecutor.on(this::start);
    return task -> threads.execute(forUser(task));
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
    return task -> {
      waiting.add(forUser(task));
      if (!loop.inEventLoop() || loop.isShuttingDown()) {
        wakeIfNeeded();
      } else if (!wakeScheduled) {
        wakeScheduled = true;
        loop.execute(
            () -> {
              wakeScheduled = false;
              wakeIfNeeded();
            });
      }
    };
  }

  private void wakeIfNeeded() {
    if (!waiting.isEmpty() && woken.compareAndSet(false, true)) {
      forWaiting.execute(this::runWaiting);
    }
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
    own.setKeepAliveTime(0, TimeUnit.SECONDS);
    spare.shutdown();
  }
}
