package dev.starling.swarm.internal.events;

import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.support.Daemons;
import io.netty.util.concurrent.EventExecutor;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs user code: listeners, message handlers, exposed functions, and functions that depend on
 * completion stages.
 *
 * <p>Each kind of task has a {@link TaskPool} of its own. So exposed functions that block all their
 * threads delay neither listeners, nor the stages for which these functions wait. If the user
 * provides an executor, the threads submit the tasks to it. The event loop never does, because
 * {@link Executor#execute} may block, run the task itself, or reject it.
 *
 * <p>Every task runs: a listener whose task is lost would never be called again. One spare thread
 * runs the tasks while the operating system or a container allows no further threads.
 */
public final class ListenerExecutor implements Executor, AutoCloseable {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");

  /** For each kind of task. */
  static final int MAX_THREADS = 64;

  /** Each of the 1,000 subscribers that BEAM nodes may have can block a thread. */
  private static final int MAX_BEAM_THREADS = 1_000 + MAX_THREADS;

  /** Each subscription to a topic can block a thread. */
  public static final int MAX_SUBSCRIBERS = 1_024;

  private final @Nullable Executor userExecutor;
  private final ThreadPoolExecutor spare;
  private final TaskPool stages;
  private final TaskPool listeners;
  private final TaskPool subscribers;
  private final TaskPool functions;
  private final TaskPool internal;
  private final TaskPool beam;

  private volatile boolean refused;

  public ListenerExecutor(@Nullable Executor userExecutor, String node) {
    this(userExecutor, Daemons.named("starling-listener-" + node));
  }

  ListenerExecutor(@Nullable Executor userExecutor, ThreadFactory factory) {
    this.userExecutor = userExecutor;
    this.spare =
        new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
    spare.prestartAllCoreThreads();
    this.stages = new TaskPool(MAX_THREADS, factory, spare);
    this.listeners = new TaskPool(MAX_THREADS, factory, spare);
    this.subscribers = new TaskPool(MAX_SUBSCRIBERS, factory, spare);
    this.functions = new TaskPool(MAX_THREADS, factory, spare);
    this.internal = new TaskPool(MAX_THREADS, factory, spare);
    this.beam = new TaskPool(MAX_BEAM_THREADS, factory, spare);
  }

  /** Runs a function that depends on a completion stage. */
  @Override
  public void execute(Runnable task) {
    stages.execute(forUser(task));
  }

  /** Same as {@link #execute}, for many tasks of an event loop: see {@link TaskPool#batchedOn}. */
  public Executor batchedOn(EventExecutor loop) {
    return forUser(stages.batchedOn(loop));
  }

  /** Returns the executor for listeners and message handlers. */
  public Executor listeners() {
    return forUser(listeners);
  }

  /** Returns the executor for subscribers of topics. */
  public Executor subscribers() {
    return forUser(subscribers);
  }

  /** Returns the executor for exposed functions. */
  public Executor functions() {
    return forUser(functions);
  }

  /** Returns the executor for requests and subscribers of BEAM nodes, which run no user code. */
  public Executor beam() {
    return beam;
  }

  /**
   * Runs a task of the swarm itself. Does not need the user's executor, whose threads may all be
   * waiting for this task.
   */
  public void executeInternal(Runnable task) {
    internal.execute(task);
  }

  private Executor forUser(Executor pool) {
    return task -> pool.execute(forUser(task));
  }

  private Runnable forUser(Runnable task) {
    Executor executor = userExecutor;
    return executor == null ? task : () -> submit(executor, task);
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
    List.of(stages, listeners, subscribers, functions, internal, beam)
        .forEach(TaskPool::endIdleThreads);
    spare.shutdown();
  }
}
