package dev.starling.swarm.internal.leader;

import dev.starling.core.SwarmCore;
import dev.starling.core.port.Now;
import dev.starling.core.topology.TopologySnapshot;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.support.Daemons;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Updates the commander's tasks after each change, and when a lease expires. Uses a thread of its
 * own, so that tasks also end while the event loop is blocked. The thread starts with the first
 * task.
 */
public final class CommanderWatch {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final @Nullable ClassLoader loaderOfStart =
      Thread.currentThread().getContextClassLoader();
  private final String node;
  private final CommanderTasks tasks;
  private volatile @Nullable Thread thread;
  private volatile boolean closed;

  /**
   * Creates a watch without a thread.
   *
   * @param inputs passes an input to the core
   * @param closing runs the code that closes resources of tasks
   */
  public CommanderWatch(
      String node,
      Supplier<TopologySnapshot> topology,
      LongSupplier nanoClock,
      Consumer<BiConsumer<SwarmCore, Now>> inputs,
      Executor closing) {
    this.node = node;
    this.tasks =
        new CommanderTasks(
            topology,
            nanoClock,
            inputs,
            task -> thread(task, "task").start(),
            closing,
            this::changed);
  }

  private Thread thread(Runnable work, String purpose) {
    Thread thread = Daemons.create("starling-commander-" + purpose + "-" + node, work);
    thread.setContextClassLoader(loaderOfStart);
    return thread;
  }

  public CommanderTasks tasks() {
    return tasks;
  }

  /** Updates the tasks soon. Never blocks. */
  public void wake() {
    LockSupport.unpark(thread);
  }

  private synchronized void changed() {
    if (thread == null && !closed) {
      Thread created = thread(this::run, "watch");
      created.start();
      thread = created;
    }
    notifyAll();
    wake();
  }

  private void run() {
    while (!closed) {
      long waitNanos = MAX_WAIT_NANOS;
      try {
        long leftNanos = tasks.update();
        waitNanos = leftNanos > 0 ? Math.min(leftNanos, waitNanos) : waitNanos;
      } catch (Throwable t) {
        LOG.log(Level.WARNING, "cannot start or end a commander's task; trying again", t);
      }
      LockSupport.parkNanos(this, waitNanos);
    }
  }

  /** Ends the tasks, and waits for them. Returns whether they have ended in time. */
  boolean end(long waitNanos) {
    closed = true;
    wake();
    endAndAwait(tasks::end, tasks::runsElsewhere, waitNanos);
    tasks.update();
    return !tasks.runsElsewhere();
  }

  /**
   * Ends the tasks that are no named jobs, and waits for them.
   *
   * @param closeShards closes tasks of shards, and returns them
   */
  public void endUnnamed(Supplier<List<TaskSlot>> closeShards, long waitNanos) {
    List<TaskSlot> slots = new ArrayList<>();
    Runnable end =
        () -> {
          slots.addAll(closeShards.get());
          slots.addAll(tasks.closeUnnamed());
          tasks.update();
        };
    endAndAwait(end, () -> slots.stream().anyMatch(TaskSlot::runsElsewhere), waitNanos);
  }

  private void endAndAwait(Runnable end, BooleanSupplier runs, long waitNanos) {
    boolean interrupted = Thread.currentThread().isInterrupted();
    end.run();
    if (!interrupted) {
      // A task that closes the node has just interrupted itself. The handover must still happen.
      Thread.interrupted();
    }
    long endNanos = System.nanoTime() + waitNanos;
    synchronized (this) {
      try {
        for (long left = waitNanos;
            left > 0 && runs.getAsBoolean();
            left = endNanos - System.nanoTime()) {
          TimeUnit.NANOSECONDS.timedWait(this, left);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
