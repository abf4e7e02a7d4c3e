package dev.starling.swarm.internal.state;

import dev.starling.core.atomic.client.AtomicCall.Mode;
import dev.starling.erldist.callback.OffloadedFuture;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;

/** Runs the functions of blocking atomic calls on the thread that waits for them. */
final class WaitingThread implements Executor {
  /**
   * A thread that is interrupted already cleans up, as in a {@code finally} block. Its calls are
   * made, but briefly.
   */
  final Mode mode = Thread.currentThread().isInterrupted() ? Mode.BRIEF : Mode.USUAL;

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private volatile CompletableFuture<Boolean> news = newSignal();

  /** Of this type, so that an exposed function that waits for it leaves room for another. */
  private static CompletableFuture<Boolean> newSignal() {
    return new OffloadedFuture<>(Runnable::run);
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    news.complete(true);
  }

  /** Ends a call that has not begun, and throws, if this thread cannot wait for it. */
  void checkMayWaitFor(KeyCall call) {
    if (!call.data.loop().canBlock()) {
      throw abandon(call);
    }
  }

  /**
   * Runs the tasks of all its calls until this one has ended. An interrupt ends only the wait for
   * its key, and stays set.
   */
  void serve(KeyCall call) {
    var _ = call.ended.whenComplete((done, failure) -> news.complete(true));
    while (!call.ended.isDone()) {
      Runnable task = tasks.poll();
      if (task != null) {
        task.run();
      } else if (news.isDone()) {
        news = newSignal(); // What came before is seen in the next round.
      } else if (call.data.locks().canAwait(news)) {
        awaitNews(call);
      } else {
        throw abandon(call);
      }
    }
  }

  private void awaitNews(KeyCall call) {
    if (mode == Mode.BRIEF) {
      news.join();
      return;
    }
    try {
      news.get();
    } catch (InterruptedException e) {
      call.withdraw("this thread is interrupted");
      if (call.data.locks().canAwait(news)) {
        news.join();
      }
      Thread.currentThread().interrupt();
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
