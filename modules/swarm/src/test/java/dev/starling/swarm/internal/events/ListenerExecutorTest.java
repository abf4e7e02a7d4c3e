package dev.starling.swarm.internal.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.callback.OffloadedFuture;
import dev.starling.erldist.connection.Await;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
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
                });
    CountDownLatch ran = new CountDownLatch(2);

    executor.execute(ran::countDown);
    executor.execute(ran::countDown);

    assertTrue(ran.await(10, TimeUnit.SECONDS));
    executor.close();
  }

  @Test
  @Tag("slow")
  void threadsThatWaitForAStageDoNotCountUpToALimit() {
    ListenerExecutor executor = new ListenerExecutor(null, "a@127.0.0.1");
    CompletableFuture<Boolean> stage = new OffloadedFuture<>(executor);
    int most = ListenerExecutor.MAX_THREADS + TaskPool.MAX_AWAY;
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    AtomicInteger ended = new AtomicInteger();
    for (int i = 0; i < most + 50; i++) {
      executor.execute(() -> {
        threads.add(Thread.currentThread());
        stage.join();
        ended.incrementAndGet();
      });
    }
    Await.until(
        "all threads wait",
        () ->
            threads.size() >= most
                && threads.stream().allMatch(it -> it.getState() == Thread.State.WAITING));
    assertEquals(most, threads.size());

    stage.complete(true);
    Await.until("all tasks have run", () -> ended.get() == most + 50);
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

    loop.execute(() -> {
      while (submitted.incrementAndGet() < tasks) {
        batched.execute(() -> seen.add(submitted.get()));
      }
      var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
      batched.execute(() -> seen.add(submitted.get()));
    });

    for (int i = 0; i < tasks; i++) {
      assertEquals(tasks, seen.poll(10, TimeUnit.SECONDS));
    }
    executor.close();
  }

  @Test
  void blockedFunctionsUseALimitedNumberOfThreadsAndDelayNoOtherTasks() throws Exception {
    ListenerExecutor executor = new ListenerExecutor(null, "a@127.0.0.1");
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    CountDownLatch blocked = new CountDownLatch(ListenerExecutor.MAX_THREADS);
    CountDownLatch ended = new CountDownLatch(1_000);
    CompletableFuture<Void> release = new CompletableFuture<>();

    for (int i = 0; i < 1_000; i++) {
      executor
          .functions()
          .execute(() -> {
            threads.add(Thread.currentThread());
            blocked.countDown();
            release.join();
            ended.countDown();
          });
    }
    assertTrue(blocked.await(30, TimeUnit.SECONDS));
    executor.listeners().execute(() -> executor.execute(() -> release.complete(null)));

    assertTrue(ended.await(30, TimeUnit.SECONDS));
    assertEquals(ListenerExecutor.MAX_THREADS, threads.size());
    executor.close();
  }

  @Test
  void runsTasksThatWaitForEachOther() throws Exception {
    ListenerExecutor executor = new ListenerExecutor(null, "a@127.0.0.1");
    int tasks = 20;
    CyclicBarrier all = new CyclicBarrier(tasks + 1);

    for (int i = 0; i < tasks; i++) {
      executor.execute(() -> {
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
