package dev.starling.swarm.internal.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.callback.OffloadedFuture;
import dev.starling.erldist.connection.Await;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListenerExecutorTest {
  private final EventExecutor loop = new DefaultEventExecutor();

  @AfterEach
  void endLoop() {
    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private ListenerExecutor withThreadsWhile(BooleanSupplier allowed) {
    ThreadFactory threads =
        task ->
            new Thread(task) {
              @Override
              public void start() {
                if (!allowed.getAsBoolean()) {
                  throw new OutOfMemoryError("unable to create native thread");
                }
                super.start();
              }
            };
    return new ListenerExecutor(null, new TaskPool("listener", threads, loop));
  }

  @Test
  void runsTasksWhileNoFurtherThreadCanBeStarted() throws Exception {
    AtomicInteger threads = new AtomicInteger();
    try (ListenerExecutor executor = withThreadsWhile(() -> threads.incrementAndGet() == 1)) {
      for (int i = 0; i < 10; i++) {
        CountDownLatch ran = new CountDownLatch(2);
        executor.execute(ran::countDown);
        executor.execute(ran::countDown);
        assertTrue(ran.await(10, TimeUnit.SECONDS));
      }
    }
  }

  @Test
  void aWaitingTaskStartsOnceThreadsAreAllowedAgain() throws Exception {
    AtomicBoolean allowed = new AtomicBoolean(true);
    try (ListenerExecutor executor = withThreadsWhile(allowed::get)) {
      allowed.set(false);
      CompletableFuture<Boolean> begun = new CompletableFuture<>();
      CompletableFuture<Boolean> second = new CompletableFuture<>();
      executor.execute(() -> {
        begun.complete(true);
        second.join();
      });
      assertTrue(begun.get(10, TimeUnit.SECONDS));
      executor.execute(() -> second.complete(true));

      allowed.set(true);

      assertTrue(second.get(10, TimeUnit.SECONDS));
    }
  }

  @Test
  void callbacksThatWaitThroughAFutureOfTheProgramDelayNoOtherStage() throws Exception {
    int callbacks = 2_000;
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    CompletableFuture<Boolean> own = new CompletableFuture<>();
    try (ListenerExecutor executor = new ListenerExecutor(null, "a@127.0.0.1", loop)) {
      for (int i = 0; i < callbacks; i++) {
        executor.execute(() -> {
          threads.add(Thread.currentThread());
          own.join();
        });
      }
      Await.until("all callbacks wait", () -> threads.size() == callbacks);
      assertEquals(
          TaskPool.PLATFORM_THREADS, threads.stream().filter(it -> !it.isVirtual()).count());

      CompletableFuture<Boolean> stage = new OffloadedFuture<>(executor);
      var _ = stage.thenAccept(own::complete);
      stage.complete(true);

      assertTrue(own.get(10, TimeUnit.SECONDS));
    }
  }

  @Test
  void virtualThreadsHaveTheLoaderOfTheStartAndInheritNothing() throws Exception {
    InheritableThreadLocal<String> user = new InheritableThreadLocal<>();
    ClassLoader ofStart = Thread.currentThread().getContextClassLoader();
    Set<List<Object>> seen = ConcurrentHashMap.newKeySet();
    CountDownLatch busy = new CountDownLatch(TaskPool.PLATFORM_THREADS + 1);
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    try (ListenerExecutor executor = new ListenerExecutor(null, "a@127.0.0.1", loop)) {
      for (int i = 0; i <= TaskPool.PLATFORM_THREADS; i++) {
        executor.execute(() -> {
          Thread self = Thread.currentThread();
          seen.add(List.of(self.isVirtual(), self.getContextClassLoader(), user.get() == null));
          busy.countDown();
          end.join();
        });
        user.set("ada");
        Thread.currentThread().setContextClassLoader(ClassLoader.getPlatformClassLoader());
        int begun = i + 1; // So that this thread starts the next one.
        Await.until("it has begun", () -> busy.getCount() + begun == TaskPool.PLATFORM_THREADS + 1);
      }
    } finally {
      Thread.currentThread().setContextClassLoader(ofStart);
      end.complete(true);
    }
    assertEquals(Set.of(List.of(false, ofStart, true), List.of(true, ofStart, true)), seen);
  }

  @Test
  void tasksThatComputeDelayNoOtherTask() throws Exception {
    int tasks = Math.min(Runtime.getRuntime().availableProcessors() + 1, TaskPool.PLATFORM_THREADS);
    CountDownLatch begun = new CountDownLatch(tasks);
    AtomicBoolean over = new AtomicBoolean();
    try (ListenerExecutor executor = new ListenerExecutor(null, "a@127.0.0.1", loop)) {
      for (int i = 0; i < tasks; i++) {
        executor.execute(() -> {
          begun.countDown();
          while (!over.get()) {
            Thread.onSpinWait();
          }
        });
      }
      assertTrue(begun.await(10, TimeUnit.SECONDS));
    } finally {
      over.set(true);
    }
  }

  @Test
  void tasksOfAnEventLoopStartAfterItsCurrentWorkAlsoIfItEnds() throws Exception {
    ListenerExecutor executor = new ListenerExecutor(null, "a@127.0.0.1", loop);
    Executor batched = executor::executeBatched;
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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLimitedNumberOfFunctionsRunsAtOnceAndDelaysNoOtherTasks(boolean waitForNode)
      throws Exception {
    ListenerExecutor executor = new ListenerExecutor(null, "a@127.0.0.1", loop);
    int limit =
        ListenerExecutor.MAX_FUNCTIONS + (waitForNode ? ListenerExecutor.SPARE_FUNCTIONS : 0);
    AtomicInteger running = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    CountDownLatch blocked = new CountDownLatch(limit);
    CountDownLatch ended = new CountDownLatch(2_000);
    CompletableFuture<Void> release =
        waitForNode ? new OffloadedFuture<>(executor) : new CompletableFuture<>();

    for (int i = 0; i < 2_000; i++) {
      executor.executeFunction(() -> {
        most.accumulateAndGet(running.incrementAndGet(), Math::max);
        blocked.countDown();
        release.join();
        running.decrementAndGet();
        ended.countDown();
      });
    }
    assertTrue(blocked.await(30, TimeUnit.SECONDS));
    executor.execute(() -> executor.execute(() -> release.complete(null)));

    assertTrue(ended.await(30, TimeUnit.SECONDS));
    assertEquals(limit, most.get());
    executor.close();
  }

  @Test
  void runsTasksThatWaitForEachOther() throws Exception {
    ListenerExecutor executor = new ListenerExecutor(null, "a@127.0.0.1", loop);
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
    ListenerExecutor executor = new ListenerExecutor(null, "a@127.0.0.1", loop);
    CountDownLatch ran = new CountDownLatch(1);
    executor.close();

    executor.execute(() -> executor.execute(ran::countDown));

    assertTrue(ran.await(10, TimeUnit.SECONDS));
  }
}
