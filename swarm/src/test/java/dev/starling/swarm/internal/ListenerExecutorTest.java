package dev.starling.swarm.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ListenerExecutorTest {
  @Test
  void runsTasksWhileNoFurtherThreadCanBeStarted() throws Exception {
    AtomicInteger threads = new AtomicInteger();
    ListenerExecutor executor =
        new ListenerExecutor(
            null,
            task ->
                new Thread(task) {
                  @Override
                  public synchronized void start() {
                    if (threads.incrementAndGet() > 1) {
                      throw new OutOfMemoryError("unable to create native thread");
                    }
                    super.start();
                  }
                },
            System::nanoTime);
    CountDownLatch ran = new CountDownLatch(2);

    executor.execute(ran::countDown);
    executor.execute(ran::countDown);

    assertTrue(ran.await(10, TimeUnit.SECONDS));
    executor.close();
  }

  @Test
  void tasksOfAnEventLoopStartAfterItsCurrentWorkAlsoIfItEnds() throws Exception {
    ListenerExecutor executor = new ListenerExecutor(null, "a@127.0.0.1");
    EventExecutor loop = new DefaultEventExecutor();
    Executor batched = executor.batchedOn(loop);
    AtomicInteger submitted = new AtomicInteger();
    BlockingQueue<Integer> seen = new LinkedBlockingQueue<>();
    int tasks = 1_000;

    loop.execute(
        () -> {
          while (submitted.incrementAndGet() < tasks) {
            batched.execute(() -> seen.add(submitted.get()));
          }
          var unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
          batched.execute(() -> seen.add(submitted.get()));
        });

    for (int i = 0; i < tasks; i++) {
      assertEquals(tasks, seen.poll(10, TimeUnit.SECONDS));
    }
    executor.close();
  }

  @Test
  void aThreadThatWasJustGivenAMessageTakesOverTheNextTask() throws Exception {
    try (HandlerAndCallback run = new HandlerAndCallback(0)) {
      run.handlerMayReturn.complete(null);

      assertSame(run.handler.get(10, TimeUnit.SECONDS), run.callback.get(10, TimeUnit.SECONDS));
    }
  }

  @Test
  void aTaskWaitsOnlyBrieflyForAHandlerThatBlocks() throws Exception {
    try (HandlerAndCallback run = new HandlerAndCallback(0)) {
      run.advance(ListenerExecutor.MAX_DELAY_NANOS);

      assertNotSame(run.handler.get(10, TimeUnit.SECONDS), run.callback.get(10, TimeUnit.SECONDS));
    }
  }

  @Test
  void aTaskDoesNotWaitForAHandlerThatBeganEarlier() throws Exception {
    try (HandlerAndCallback run = new HandlerAndCallback(ListenerExecutor.TAKEOVER_NANOS)) {
      assertNotSame(run.handler.get(10, TimeUnit.SECONDS), run.callback.get(10, TimeUnit.SECONDS));
    }
  }

  @Test
  void closingStartsATaskThatWaitsForAHandler() throws Exception {
    try (HandlerAndCallback run = new HandlerAndCallback(0)) {
      run.executor.close();

      assertNotSame(run.handler.get(10, TimeUnit.SECONDS), run.callback.get(10, TimeUnit.SECONDS));
    }
  }

  /** An event loop in virtual time that has submitted a blocking handler, and then a callback. */
  private static final class HandlerAndCallback implements AutoCloseable {
    final CompletableFuture<Thread> handler = new CompletableFuture<>();
    final CompletableFuture<Thread> callback = new CompletableFuture<>();
    final CompletableFuture<Void> handlerMayReturn = new CompletableFuture<>();
    final AtomicLong nanos = new AtomicLong();
    final ListenerExecutor executor = new ListenerExecutor(null, Thread::new, nanos::get);
    final EmbeddedChannel channel = new EmbeddedChannel();

    HandlerAndCallback(long nanosBetween) {
      channel.freezeTime();
      executor
          .withOwnThread()
          .execute(
              () -> {
                handler.complete(Thread.currentThread());
                handlerMayReturn.join();
              });
      advance(nanosBetween);
      executor
          .batchedOn(channel.eventLoop())
          .execute(() -> callback.complete(Thread.currentThread()));
      advance(0);
    }

    void advance(long byNanos) {
      nanos.addAndGet(byNanos);
      channel.advanceTimeBy(byNanos, TimeUnit.NANOSECONDS);
      channel.runPendingTasks();
    }

    @Override
    public void close() {
      handlerMayReturn.complete(null);
      executor.close();
    }
  }

  @Test
  void runsTasksThatWaitForEachOther() throws Exception {
    ListenerExecutor executor = new ListenerExecutor(null, "a@127.0.0.1");
    int tasks = 20;
    CyclicBarrier all = new CyclicBarrier(tasks + 1);

    for (int i = 0; i < tasks; i++) {
      executor.execute(
          () -> {
            try {
              all.await();
            } catch (InterruptedException | BrokenBarrierException e) {
              throw new IllegalStateException(e);
            }
          });
    }

    all.await(30, TimeUnit.SECONDS);
    executor.close();
  }

  @Test
  void runsTasksThatFollowAfterClosing() throws Exception {
    ListenerExecutor executor = new ListenerExecutor(null, "a@127.0.0.1");
    CountDownLatch ran = new CountDownLatch(1);
    executor.close();

    executor.execute(() -> executor.execute(ran::countDown));

    assertTrue(ran.await(10, TimeUnit.SECONDS));
  }
}
