package dev.starling.swarm.internal.leader;

import dev.starling.core.SwarmCore;
import dev.starling.core.port.Now;
import dev.starling.swarm.Handover;
import dev.starling.swarm.internal.loop.CoreLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * Takes a node through the steps of {@link dev.starling.core.lifecycle.Lifecycle} that hand over
 * its command, vote and data. Several threads may do so at once, such as a shutdown hook and a call
 * of {@code close}.
 */
public final class Departure {
  /** Time for the event loop to report the result, even after the deadline. */
  private static final long LAST_STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final CoreLoop loop;
  private final CommanderWatch tasks;
  private final long timeoutNanos;

  /** Completes when the node has left, so that no other thread waits for its event loop. */
  private final CompletableFuture<Handover> left = new CompletableFuture<>();

  public Departure(CoreLoop loop, CommanderWatch tasks, Duration timeout) {
    this.loop = loop;
    this.tasks = tasks;
    this.timeoutNanos = timeout.toNanos();
  }

  /**
   * Hands over within the timeout. The node keeps running.
   *
   * @param spentNanos the part of the timeout that is used up
   * @param markOverdue gets the nanoseconds waited for leases here, and returns whether it has
   *     changed which of them are awaited
   * @param endWrites runs once the tasks have ended, before the data is handed over. It gets the
   *     nanoseconds for which it may wait for the program
   */
  public Handover handOver(long spentNanos, LongPredicate markOverdue, LongConsumer endWrites) {
    long startNanos = System.nanoTime() - spentNanos;
    List<String> missed = new ArrayList<>();
    tasks.tasks().handleLeaving();
    loop.input((core, now) -> core.lifecycle().handleLeaving(now, Duration.ofNanos(timeoutNanos)));
    awaitLeases(markOverdue);
    // Before the command is released, so that no other node takes over while a task runs here.
    if (!tasks.end(Math.min(timeoutNanos / 2, programNanos(startNanos)))) {
      missed.add("the end of its tasks: one still runs, and may overlap with the next commander's");
    }
    loop.input((core, now) -> core.lifecycle().handleTasksEnded(now));
    endWrites.accept(programNanos(startNanos));
    if (!awaitWrites(leftNanos(startNanos))) {
      missed.add("writes that the disk has not stored");
    }
    loop.input((core, now) -> core.lifecycle().handleLastWrite(now));
    List<String> rest = finish(startNanos);
    if (left.isDone()) {
      return Handover.COMPLETE; // Another thread has closed the node, and reports the result.
    }
    missed.addAll(rest);
    return new Handover(missed);
  }

  /** Also waits for shards and for a successor, which can begin only now. */
  private void awaitLeases(LongPredicate markOverdue) {
    long startNanos = System.nanoTime();
    CompletableFuture<?> holdersAsked = loop.when(core -> core.lifecycle().isLeaving());
    CompletableFuture<?> over =
        CompletableFuture.anyOf(loop.when(core -> core.lifecycle().mayEndTasks()), left);
    long waitedNanos = 0;
    while (waitedNanos < timeoutNanos / 4
        && !over.isDone()
        && !Thread.currentThread().isInterrupted()) {
      if (holdersAsked.isDone() && markOverdue.test(waitedNanos)) {
        loop.input(SwarmCore::advance);
      }
      await(over, Math.min(POLL_NANOS, timeoutNanos / 4 - waitedNanos));
      waitedNanos = System.nanoTime() - startNanos;
    }
  }

  /** Waits for the end of the handover, and returns what it has missed. */
  private List<String> finish(long startNanos) {
    CompletableFuture<List<String>> missed = new CompletableFuture<>();
    BiConsumer<SwarmCore, Now> finish =
        (core, now) -> missed.complete(core.lifecycle().finish(now));
    // In one step, because the member that has the data may begin to leave with the next input.
    loop.when(core -> core.lifecycle().isHandoverOver(), finish);
    await(missed, leftNanos(startNanos));
    if (!missed.isDone()) {
      loop.input(finish);
      await(missed, LAST_STEP_NANOS);
    }
    return missed.getNow(List.of("its vote and data, because it was interrupted or stalled"));
  }

  /** Waits until the other nodes have read that this one has left. Others find it down. */
  public void awaitFarewell() {
    await(loop.when(core -> !core.sessions().awaitsFarewell()), LAST_STEP_NANOS);
  }

  /** Lets the protocols pass their last changes to the disks, for a node that is not closed. */
  public void exit() {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    loop.input((core, now) -> {
      core.sessions().handleJvmExit(now);
      loop.afterInput(() -> done.complete(true));
    });
    await(done, LAST_STEP_NANOS);
  }

  /**
   * Gives the members a moment to read that this node has finished. The JVM ends next, perhaps
   * before that is sent, and they would take it for a crash.
   */
  public void linger() {
    if (!loop.nodes().isEmpty()) {
      await(left, LINGER_NANOS);
    }
  }

  /** The node has ended. */
  public void handleLeft(Handover result) {
    left.complete(result);
  }

  /** Waits until the node has ended. */
  public Handover result() {
    return left.join();
  }

  private long leftNanos(long startNanos) {
    return timeoutNanos - (System.nanoTime() - startNanos);
  }

  /** The last eighth of the timeout is kept for the data and the vote. */
  private long programNanos(long startNanos) {
    return leftNanos(startNanos) - timeoutNanos / 8;
  }

  private boolean awaitWrites(long nanos) {
    try {
      return loop.backlog().awaitEmpty(nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  private void await(CompletableFuture<?> step, long nanos) {
    try {
      CompletableFuture.anyOf(step, left).get(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | CancellationException | TimeoutException e) {
      // The last step reports what is missing.
    }
  }
}
