package dev.starling.swarm.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Uses a manual clock, so a thread polls until the test advances it. */
@Timeout(60)
class PollingExecutorTest {
  private final AtomicLong nowNanos = new AtomicLong(Long.MAX_VALUE);
  private final AtomicLong nanosPerReading = new AtomicLong();
  private final AtomicInteger clockReadings = new AtomicInteger();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final PollingExecutor executor = new PollingExecutor(this::startThread, this::readClock);

  private void startThread(Runnable task) {
    Thread thread = new Thread(task);
    threads.add(thread);
    thread.start();
  }

  private long readClock() {
    clockReadings.incrementAndGet();
    return nowNanos.addAndGet(nanosPerReading.get());
  }

  @AfterEach
  void endPolling() throws InterruptedException {
    for (Thread thread : threads) {
      while (thread.isAlive()) {
        nowNanos.addAndGet(PollingExecutor.POLL_NANOS);
        thread.join(1);
      }
    }
  }

  @Test
  void noThreadPollsBetweenRareTasks() throws InterruptedException {
    for (int i = 0; i < 10; i++) {
      run().join();
      nowNanos.addAndGet(PollingExecutor.POLL_NANOS);
    }
    assertEquals(10, threads.size());
  }

  @Test
  void oneThreadRunsTasksThatFollowClosely() throws InterruptedException {
    Thread polling = startPolling();
    for (int i = 0; i < 10; i++) {
      assertSame(polling, run());
      awaitPolling();
    }
  }

  @Test
  void theThreadReturnsToThePoolAfterAPause() throws InterruptedException {
    Thread polling = startPolling();
    nowNanos.addAndGet(PollingExecutor.POLL_NANOS);
    polling.join();
    assertNotSame(polling, run());
  }

  @Test
  void noThreadPollsAfterASlowYield() throws InterruptedException {
    for (int i = 0; i < PollingExecutor.MIN_SHORT_PAUSES; i++) {
      run().join();
    }
    // The first yield after this task is slow.
    executor.execute(() -> nanosPerReading.set(3_000_000));
    Thread polling = threads.get(threads.size() - 1);
    polling.join();
    nanosPerReading.set(0);

    for (int i = 0; i < 10; i++) {
      run().join();
    }

    assertEquals(10, threads.size() - 1 - threads.indexOf(polling));
  }

  @Test
  void aTaskThatBlocksDelaysNoOther() throws InterruptedException {
    Thread polling = startPolling();
    Semaphore blocked = new Semaphore(0);
    executor.execute(blocked::acquireUninterruptibly);
    assertNotSame(polling, run());
    blocked.release();
  }

  @Test
  void aTaskDoesNotSeeTheInterruptOfAnEarlierOne() throws InterruptedException {
    Thread polling = startPolling();
    executor.execute(polling::interrupt);
    awaitPolling();
    assertFalse(CompletableFuture.supplyAsync(Thread::interrupted, executor).join());
  }

  @Test
  void noTaskIsLostWhenItArrivesAsThePollingEnds() throws InterruptedException {
    ExecutorService pool = Executors.newCachedThreadPool();
    // Each poll lasts for a few readings of this clock.
    PollingExecutor hasty =
        new PollingExecutor(pool, () -> nowNanos.addAndGet(PollingExecutor.POLL_NANOS / 5));
    AtomicInteger runs = new AtomicInteger();
    for (int i = 1; i <= 2_000; i++) {
      CompletableFuture.runAsync(runs::incrementAndGet, hasty).join();
      assertEquals(i, runs.get());
    }
    pool.shutdown();
  }

  /** Runs a task, and returns its thread. */
  private Thread run() {
    return CompletableFuture.supplyAsync(Thread::currentThread, executor).join();
  }

  private Thread startPolling() throws InterruptedException {
    for (int i = 0; i < PollingExecutor.MIN_SHORT_PAUSES; i++) {
      run().join();
    }
    Thread polling = run();
    awaitPolling();
    assertTrue(polling.isAlive());
    return polling;
  }

  /** Waits for two clock readings: one before the polling loop, and one inside it. */
  private void awaitPolling() throws InterruptedException {
    int before = clockReadings.get();
    while (clockReadings.get() - before < 2) {
      Thread.sleep(1);
    }
  }
}
