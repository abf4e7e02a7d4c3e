package dev.starling.swarm.internal.state;

import dev.starling.core.api.LockException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;

/** Runs the function of a blocking atomic call on the thread that waits for it. */
final class WaitingThread implements Executor {
  private static final String INTERRUPTED = "this thread is interrupted";

  /** A call has at most one task at a time. */
  private volatile CompletableFuture<Runnable> next = new CompletableFuture<>();

  @Override
  public void execute(Runnable task) {
    next.complete(task);
  }

  /** Returns whether a call may begin. Otherwise ends it. */
  boolean mayWaitFor(KeyCall call) {
    if (!call.data.loop().canBlock()) {
      throw abandon(call);
    }
    if (Thread.currentThread().isInterrupted()) {
      call.ended.completeExceptionally(
          new LockException(LockException.Reason.UNAVAILABLE, INTERRUPTED));
    }
    return !call.ended.isDone();
  }

  /**
   * Runs the tasks of a call until it has ended. An interrupt ends only its wait, and stays set.
   */
  void serve(KeyCall call) {
    var unused = call.ended.whenComplete((done, failure) -> execute(() -> {}));
    while (!call.ended.isDone()) {
      CompletableFuture<Runnable> awaited = next;
      if (!call.data.locks().canAwait(awaited)) {
        throw abandon(call);
      }
      Runnable task = await(call, awaited);
      next = new CompletableFuture<>();
      task.run();
    }
  }

  private static Runnable await(KeyCall call, CompletableFuture<Runnable> task) {
    try {
      return task.get();
    } catch (InterruptedException e) {
      call.withdraw(INTERRUPTED);
      Runnable late = task.join();
      Thread.currentThread().interrupt();
      return late;
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static IllegalStateException abandon(KeyCall call) {
    IllegalStateException why =
        new IllegalStateException(
            call.refused(
                "virtual time cannot pass within a listener, or for a suspended node; use async(),"
                    + " or call update from the test or from a job"));
    call.cancel(why);
    return why;
  }
}
