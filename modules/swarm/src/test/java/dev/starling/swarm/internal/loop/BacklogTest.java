package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BacklogTest {
  @Test
  void fastWritersWaitForTheEventLoop() throws Exception {
    Backlog backlog = new Backlog(10_000, Long.MAX_VALUE, () -> false);
    AtomicInteger open = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(() -> {
          for (int i = 0; i < 1_000; i++) {
            backlog.enter(i % 100 == 0 ? 20_000 : 500);
            most.accumulateAndGet(open.incrementAndGet(), Math::max);
          }
        });
    int handled = 0;
    while (handled < 1_000) {
      if (open.get() > 0) {
        open.decrementAndGet();
        backlog.leave(handled % 100 == 0 ? 20_000 : 500);
        handled++;
      }
    }
    writer.get(10, TimeUnit.SECONDS);
    assertTrue(most.get() <= 11, "at most ten calls of 1,000 bytes, and one that begins: " + most);
  }

  @Test
  void callsDoNotWaitForEver() {
    Backlog backlog = new Backlog(1_000, 1_000_000, () -> false);
    for (int i = 0; i < 10; i++) {
      backlog.enter(1_000);
    }
  }

  @Test
  void closingWaitsForTheLastWrite() throws Exception {
    Backlog backlog = new Backlog(1_000, Long.MAX_VALUE, () -> false);
    backlog.enter(10);
    assertFalse(backlog.awaitEmpty(1_000_000));
    CompletableFuture<Void> disk = CompletableFuture.runAsync(() -> backlog.leave(10));
    assertTrue(backlog.awaitEmpty(TimeUnit.SECONDS.toNanos(20)));
    disk.join();
  }
}
