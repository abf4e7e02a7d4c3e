package dev.starling.swarm.internal.beam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BoundedExecutorTest {
  @Test
  void runsAFewTasksAtATimeAndRefusesTooMany() {
    Queue<Runnable> threads = new ArrayDeque<>();
    AtomicInteger done = new AtomicInteger();
    int maxRunning = 8;
    BoundedExecutor reads = new BoundedExecutor(threads::add, maxRunning);
    int accepted = maxRunning + BoundedExecutor.MAX_WAITING;
    for (int i = 0; i < accepted; i++) {
      reads.execute(done::incrementAndGet);
    }
    assertEquals(maxRunning, threads.size());
    assertThrows(RejectedExecutionException.class, () -> reads.execute(done::incrementAndGet));

    threads.remove().run();
    assertEquals(BoundedExecutor.MAX_WAITING + 1, done.get());
    reads.execute(done::incrementAndGet);
    assertEquals(maxRunning, threads.size());
    threads.forEach(Runnable::run);
    assertEquals(accepted + 1, done.get());
  }
}
