package dev.starling.testkit.world;

import dev.starling.core.lifecycle.Lifecycle;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Takes a process through the steps of {@link Lifecycle}, as {@code Swarm.close} does. */
public final class Shutdown {
  private static final long LOOK_NANOS = 2_000_000;

  private final SimulatedProcess process;
  private final World world;
  private final long startNanos;
  private List<String> missed = List.of();

  /**
   * Begins the handover, which continues while time advances. The process ends after it.
   *
   * @param endTasks ends the tasks that the process runs as the commander
   */
  public Shutdown(SimulatedProcess process, Runnable endTasks) {
    this(process, endTasks, () -> false, () -> {}, () -> true);
  }

  /**
   * Begins the handover of a process that runs a program.
   *
   * @param tasksRun whether tasks still clean up
   * @param refuseCalls runs after them
   * @param isStored whether what the program has handed over is on disk
   */
  public Shutdown(
      SimulatedProcess process,
      Runnable endTasks,
      BooleanSupplier tasksRun,
      Runnable refuseCalls,
      BooleanSupplier isStored) {
    this.process = process;
    this.world = process.world();
    this.startNanos = world.nowNanos();
    Duration timeout = process.leaveTimeout();
    world.log("hand over", process.host);
    process.input(CoreInput.HANDOVER, (core, now) -> core.lifecycle().handleLeaving(now, timeout));
    Runnable endWrites =
        () -> {
          refuseCalls.run();
          process.input(
              CoreInput.HANDOVER,
              (core, now) -> {
                core.lifecycle().handleTasksEnded(now);
                core.lifecycle().handleLastWrite(now);
              });
          when(
              lifecycle -> lifecycle.isHandoverOver() && isStored.getAsBoolean(),
              timeout.toNanos(),
              this::finish);
        };
    when(
        Lifecycle::mayEndTasks,
        timeout.toNanos() / 4,
        () -> {
          endTasks.run();
          if (tasksRun.getAsBoolean()) {
            long limitNanos = world.nowNanos() - startNanos + timeout.toNanos() / 2;
            when(_ -> !tasksRun.getAsBoolean(), limitNanos, endWrites);
          } else {
            endWrites.run();
          }
        });
  }

  private void when(Predicate<Lifecycle> condition, long limitNanos, Runnable next) {
    world
        .eventQueue()
        .after(
            LOOK_NANOS,
            () -> {
              if (process.isDead()) {
                return;
              }
              boolean due = world.nowNanos() - startNanos >= limitNanos;
              if (!process.isPaused()
                  && !process.hasDelayedInputs()
                  && (due || condition.test(process.core.lifecycle()))) {
                next.run();
              } else {
                when(condition, limitNanos, next);
              }
            });
  }

  private void finish() {
    process.input(CoreInput.HANDOVER, (core, now) -> missed = core.lifecycle().finish(now));
    if (process.isConfigured()) {
      process.input(CoreInput.HANDOVER, (core, now) -> core.outbox().handleExit(now));
      world.disks().closeOutbox(process.host);
    }
    world.leave(process.host);
  }

  /** Returns whether the process has ended. */
  public boolean isOver() {
    return process.isDead();
  }

  /** Returns what the process could not hand over. */
  public List<String> missed() {
    return missed;
  }
}
