package dev.starling.server.http.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RequestWorkersTest {
  @Test
  void aRepeatedTaskIsSkippedWhileAllThreadsAreBusy() throws Exception {
    RequestWorkers workers =
        new RequestWorkers(
            1,
            new LimitCounters(),
            exchange -> {
              throw new AssertionError("there are no requests");
            });
    CountDownLatch end = new CountDownLatch(1);
    AtomicInteger runs = new AtomicInteger();
    for (int i = 0; i < 300; i++) {
      workers.runIfFree(() -> {
        runs.incrementAndGet();
        try {
          end.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      });
    }
    end.countDown();
    workers.close();
    assertEquals(
        290,
        runs.get(),
        "one thread each for requests and uploads, 64 for each kind of waiting, 5 * 16 reserved and 16 for health checks");
  }
}
