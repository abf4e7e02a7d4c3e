package dev.starling.erldist.callback;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The test thread plays the role of the event loop: it completes the futures. */
class OffloadedFutureTest {
  private final ExecutorService callbacks = Executors.newCachedThreadPool();

  @AfterEach
  void end() {
    callbacks.shutdownNow();
  }

  /**
   * Returns functions that each attach an action in a different way, directly or to a dependent
   * stage.
   */
  private static List<BiConsumer<CompletionStage<String>, Runnable>> waysToAttach() {
    CompletableFuture<String> done = CompletableFuture.completedFuture("x");
    List<BiConsumer<CompletionStage<String>, Runnable>> waysToAttach = new ArrayList<>();
    waysToAttach.add((stage, spy) -> stage.whenComplete((value, failure) -> spy.run()));
    waysToAttach.add((stage, spy) -> stage.handle((value, failure) -> run(spy)));
    waysToAttach.add(
        (stage, spy) -> stage.thenApply(value -> value).whenComplete((v, f) -> spy.run()));
    waysToAttach.add(
        (stage, spy) -> stage.thenAccept(value -> {}).whenComplete((v, f) -> spy.run()));
    waysToAttach.add((stage, spy) -> stage.thenRun(() -> {}).handle((v, f) -> run(spy)));
    waysToAttach.add(
        (stage, spy) -> stage.thenCompose(value -> done).whenComplete((v, f) -> spy.run()));
    waysToAttach.add(
        (stage, spy) -> stage.thenCombine(done, (a, b) -> a).whenComplete((v, f) -> spy.run()));
    waysToAttach.add(
        (stage, spy) -> done.thenCombine(stage, (a, b) -> a).whenComplete((v, f) -> spy.run()));
    waysToAttach.add(
        (stage, spy) -> done.thenCompose(value -> stage).whenComplete((v, f) -> spy.run()));
    waysToAttach.add((stage, spy) ->
        new CompletableFuture<String>()
            .acceptEither(stage, value -> {})
            .whenComplete((v, f) -> spy.run()));
    waysToAttach.add((stage, spy) ->
        CompletableFuture.allOf(done, stage.toCompletableFuture())
            .whenComplete((v, f) -> spy.run()));
    waysToAttach.add((stage, spy) ->
        CompletableFuture.anyOf(stage.toCompletableFuture()).handle((v, f) -> run(spy)));
    waysToAttach.add((stage, spy) ->
        stage.toCompletableFuture().orTimeout(1, TimeUnit.HOURS).whenComplete((v, f) -> spy.run()));
    waysToAttach.add((stage, spy) ->
        ((CompletableFuture<String>) stage)
            .minimalCompletionStage()
            .whenComplete((v, f) -> spy.run()));
    waysToAttach.add((stage, spy) ->
        ((CompletableFuture<String>) stage).copy().whenComplete((v, f) -> spy.run()));
    return waysToAttach;
  }

  private static boolean run(Runnable action) {
    action.run();
    return true;
  }

  @Test
  void attachedActionsNeverRunOnTheCompletingThread() throws Exception {
    for (boolean fails : new boolean[] {false, true}) {
      int way = 0;
      for (BiConsumer<CompletionStage<String>, Runnable> attach : waysToAttach()) {
        OffloadedFuture<String> future = new OffloadedFuture<>(callbacks);
        CompletableFuture<Thread> ran = new CompletableFuture<>();
        attach.accept(future, () -> ran.complete(Thread.currentThread()));
        if (fails) {
          future.completeExceptionally(new IllegalStateException("on purpose"));
        } else {
          future.complete("value");
        }
        Thread thread = ran.get(10, TimeUnit.SECONDS);
        assertFalse(thread == Thread.currentThread(), "way " + way + ", fails: " + fails);
        way++;
      }
    }
  }

  @Test
  void waitingNeedsNoFreeThreadOfTheExecutor() throws Exception {
    OffloadedFuture<String> future = new OffloadedFuture<>(task -> {});
    CompletableFuture<String> seen = future.toCompletableFuture();
    CountDownLatch waits = new CountDownLatch(1);
    CompletableFuture<String> joined =
        CompletableFuture.supplyAsync(
            () -> {
              waits.countDown();
              return seen.join();
            },
            callbacks);
    assertTrue(waits.await(10, TimeUnit.SECONDS));
    future.complete("value");
    assertEquals("value", joined.get(10, TimeUnit.SECONDS));
    assertTrue(seen.isDone());
  }

  @Test
  void aWaitingThreadCompletesTheCopyWithoutTheExecutor() throws Exception {
    List<Runnable> tasks = new ArrayList<>();
    OffloadedFuture<String> future = new OffloadedFuture<>(tasks::add);
    CompletableFuture<String> seen = future.toCompletableFuture();
    CompletableFuture<Void> dependent = CompletableFuture.allOf(seen);
    Thread waiter = new Thread(seen::join);
    waiter.start();
    while (waiter.getState() != Thread.State.WAITING) {
      Thread.yield();
    }
    future.complete("x");
    dependent.get(1, TimeUnit.MINUTES);
    waiter.join();

    assertEquals(List.of(), tasks);
  }

  @Test
  void theExecutorCompletesTheCopyAfterAWaitHasTimedOut() throws Exception {
    OffloadedFuture<String> future = new OffloadedFuture<>(callbacks);
    CompletableFuture<String> seen = future.toCompletableFuture();
    CompletableFuture<Void> dependent = CompletableFuture.allOf(seen);
    assertThrows(TimeoutException.class, () -> seen.get(1, TimeUnit.MILLISECONDS));
    future.complete("x");

    dependent.get(1, TimeUnit.MINUTES);
    assertEquals("x", seen.getNow("incomplete"));
  }

  @Test
  void aPoolThreadThatRunsOtherTasksWhileItWaitsDoesNotHoldUpTheCopy() throws Exception {
    ForkJoinPool pool = new ForkJoinPool(1);
    OffloadedFuture<String> future =
        new OffloadedFuture<>(callbacks) {
          // With few processors, the default is not the common pool.
          @Override
          public Executor defaultExecutor() {
            return pool;
          }
        };
    CompletableFuture<String> seen = future.toCompletableFuture();
    CompletableFuture<Void> dependent = CompletableFuture.allOf(seen);
    Runnable other =
        () -> {
          future.complete("x");
          dependent.join();
        };
    try {
      var waiter =
          pool.submit(() -> {
            var unused = CompletableFuture.runAsync(other, pool);
            return seen.join();
          });

      assertEquals("x", waiter.get(20, TimeUnit.SECONDS));
    } finally {
      dependent.cancel(false);
      pool.shutdownNow();
    }
  }

  @Test
  void aThreadThatDrivesASimulationDoesNotHoldUpTheCopy() {
    List<Boolean> doneWhileDriving = new ArrayList<>();
    List<CompletableFuture<String>> copies = new ArrayList<>();
    OffloadedFuture<String> future =
        new OffloadedFuture<>(
            new OffloadedFuture.Driver() {
              @Override
              public boolean drive(CompletableFuture<?> awaited, long timeoutNanos) {
                awaited.complete(null);
                return doneWhileDriving.add(copies.get(0).isDone());
              }

              @Override
              public void handOut(CompletableFuture<?> awaited) {}

              @Override
              public void execute(Runnable task) {
                task.run();
              }
            });
    copies.add(future.toCompletableFuture());
    copies.get(0).join();

    assertEquals(List.of(true), doneWhileDriving);
  }

  @Test
  void aWaitingThreadCanCancel() {
    OffloadedFuture<String> future = new OffloadedFuture<>(callbacks);
    CompletableFuture<String> seen = future.toCompletableFuture();
    CompletionException failure =
        assertThrows(
            CompletionException.class, () -> seen.orTimeout(1, TimeUnit.MILLISECONDS).join());
    assertTrue(failure.getCause() instanceof TimeoutException);
    assertTrue(future.isDone(), "the completing side sees the cancellation");
  }
}
