package dev.starling.testkit;

import dev.starling.swarm.internal.leader.VirtualSleep;
import dev.starling.testkit.world.SimulatedProcess;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs a task of a simulated commander. This thread and the simulation take turns, so only one of
 * them runs at a time, and a seed still decides everything. A turn of the task lasts until it
 * returns or sleeps in virtual time. The semaphores order all accesses to the plain fields.
 */
final class TaskThread extends Thread implements VirtualSleep {
  private static final long SAMPLE_MILLIS = 50;

  /** A task that was found waiting this often in one turn waits for something in real time. */
  private static final int MAX_WAITING_SAMPLES = 40;

  /** A task that asks this often in one turn whether it commands has a loop without a pause. */
  private static final int MAX_CLOCK_READINGS = 100_000;

  private static final Duration POLL = Duration.ofMillis(1);
  private static final long MAX_SLEEP_NANOS = Long.MAX_VALUE / 2;
  private static final long PAUSED_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final Runnable task;
  private final SimulatedProcess process;
  private final Set<TaskThread> unfinished;
  private final Semaphore ownTurn = new Semaphore(0);
  private final Semaphore othersTurn = new Semaphore(0);
  private long sleeps;
  private boolean sleeping;

  /** What {@link #sleepUntil} waits for. The simulation checks it, which saves changing threads. */
  private BooleanSupplier awaited = () -> true;

  private volatile int clockReadings;
  private volatile boolean waitsForTask;
  private volatile boolean ended;

  /** Unwinds a task that must not continue. Not an exception, which the task might catch. */
  private static final class Ended extends Error {}

  private TaskThread(Runnable task, SimulatedProcess process, Set<TaskThread> unfinished) {
    super("starling-task-" + process.node());
    this.task = task;
    this.process = process;
    this.unfinished = unfinished;
    setDaemon(true);
  }

  /**
   * Runs the first turn of a task.
   *
   * @param unfinished contains the thread until the task has returned
   */
  static void begin(Runnable task, SimulatedProcess process, Set<TaskThread> unfinished) {
    TaskThread thread = new TaskThread(task, process, unfinished);
    unfinished.add(thread);
    thread.start();
    thread.giveTurn();
  }

  /** Stops the current thread if it runs a task that has ended, or that loops without a pause. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the thread whose turn it is writes.
  static void countClockReading() {
    if (Thread.currentThread() instanceof TaskThread self
        && (self.ended || ++self.clockReadings > MAX_CLOCK_READINGS)) {
      throw new Ended();
    }
  }

  @Override
  public void run() {
    ownTurn.acquireUninterruptibly();
    try {
      task.run();
    } catch (Ended e) {
      // The task is over.
    } finally {
      unfinished.remove(this);
      othersTurn.release();
    }
  }

  @Override
  public void sleepFor(Duration duration) throws InterruptedException {
    if (!ended && !isInterrupted() && duration.compareTo(Duration.ZERO) > 0) {
      sleeps++;
      sleeping = true;
      wakeAfter(Math.min(TimeUnit.NANOSECONDS.convert(duration), MAX_SLEEP_NANOS), sleeps);
      othersTurn.release();
      ownTurn.acquireUninterruptibly();
    }
    if (ended) {
      throw new Ended();
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** Lets virtual time pass until a condition holds. An interrupt stays pending. */
  void sleepUntil(BooleanSupplier condition) {
    boolean interrupted = false;
    awaited = condition;
    while (!condition.getAsBoolean()) {
      try {
        sleepFor(POLL);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    awaited = () -> true;
    if (interrupted) {
      super.interrupt();
    }
  }

  @Override
  public void interrupt() {
    super.interrupt();
    if (sleeping) {
      wakeAfter(0, sleeps);
    }
  }

  /** Ends the task, because its process has ended. */
  void end() {
    ended = true;
    if (sleeping) {
      giveTurn();
    }
  }

  private void wakeAfter(long nanos, long sleep) {
    process.world().eventQueue().after(nanos, () -> wake(sleep));
  }

  private void wake(long sleep) {
    if (!sleeping || sleep != sleeps) {
      return;
    }
    if (process.isPaused()) {
      wakeAfter(PAUSED_CHECK_NANOS, sleep);
    } else if (isInterrupted() || awaited.getAsBoolean()) {
      giveTurn();
    } else {
      wakeAfter(POLL.toNanos(), sleep);
    }
  }

  /** The caller is the simulation, or another task whose call has started this one. */
  private void giveTurn() {
    sleeping = false;
    clockReadings = 0;
    ownTurn.release();
    setWaitsForTask(true);
    try {
      awaitEndOfTurn();
    } finally {
      setWaitsForTask(false);
    }
    if (clockReadings > MAX_CLOCK_READINGS) {
      throw failure("loops without a pause");
    }
  }

  private static void setWaitsForTask(boolean waits) {
    if (Thread.currentThread() instanceof TaskThread caller) {
      caller.waitsForTask = waits;
    }
  }

  private void awaitEndOfTurn() {
    boolean interrupted = false;
    try {
      for (int waiting = 0; waiting < MAX_WAITING_SAMPLES; waiting += waitsInRealTime() ? 1 : 0) {
        try {
          if (othersTurn.tryAcquire(SAMPLE_MILLIS, TimeUnit.MILLISECONDS)) {
            return;
          }
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    AssertionError failure = failure("waits in real time");
    failure.setStackTrace(getStackTrace());
    ended = true;
    super.interrupt();
    throw failure;
  }

  private boolean waitsInRealTime() {
    return getState() != State.RUNNABLE && !waitsForTask && ownTurn.availablePermits() == 0;
  }

  private AssertionError failure(String fault) {
    return new AssertionError(
        "a task on %s %s, so virtual time cannot advance. Let it pause with"
                .formatted(process.node(), fault)
            + " term.sleep(duration) instead of Thread.sleep or another blocking call");
  }
}
