package dev.starling.swarm.internal.events;

import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.support.Daemons;
import io.netty.util.concurrent.EventExecutor;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs user code: listeners, message handlers, exposed functions, and functions that depend on
 * completion stages.
 *
 * <p>All tasks share one {@link TaskPool}. If the user provides an executor, its threads submit the
 * tasks to that. The event loop never does, because {@link Executor#execute} may block, run the
 * task itself, or reject it.
 *
 * <p>Every task runs: a listener whose task is lost would never be called again.
 */
public final class ListenerExecutor implements Executor, AutoCloseable {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");

  /** Other nodes decide how many calls arrive, so their functions alone have a limit. */
  static final int MAX_FUNCTIONS = 64;

  /** So many further functions can run, if they have waited for the node. */
  static final int SPARE_FUNCTIONS = 1_024;

  private final @Nullable Executor userExecutor;
  private final TaskPool pool;
  private final Executor functions;

  private volatile boolean refused;

  /**
   * @param loop the event loop of the node
   */
  public ListenerExecutor(@Nullable Executor userExecutor, String node, EventExecutor loop) {
    String name = "starling-listener-" + node;
    this(userExecutor, new TaskPool(name, Daemons.named(name), loop));
  }

  ListenerExecutor(@Nullable Executor userExecutor, TaskPool pool) {
    this.userExecutor = userExecutor;
    this.pool = pool;
    this.functions = new FunctionExecutor(pool, MAX_FUNCTIONS, SPARE_FUNCTIONS);
  }

  /** Runs a listener, a handler, or a function that depends on a completion stage. */
  @Override
  public void execute(Runnable task) {
    pool.execute(forUser(task));
  }

  /** Runs one of many tasks of the event loop: see {@link TaskPool#executeBatched}. */
  public void executeBatched(Runnable task) {
    pool.executeBatched(forUser(task));
  }

  /** Runs an exposed function. */
  public void executeFunction(Runnable task) {
    functions.execute(forUser(task));
  }

  /**
   * Runs a task of the swarm itself. Does not need the user's executor, whose threads may all be
   * waiting for this task.
   */
  public void executeInternal(Runnable task) {
    pool.execute(task);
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
    pool.endIdleThreads();
  }
}
