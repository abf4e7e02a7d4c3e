package dev.starling.server.http.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.connection.Await;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RequestWorkersTest {
  @Test
  void aRepeatedTaskIsSkippedWhileItsLastRunHangs() throws Exception {
    RequestWorkers workers =
        new RequestWorkers(
            1,
            new LimitCounters(),
            exchange -> {
              throw new AssertionError("there are no requests");
            });
    Semaphore end = new Semaphore(0);
    AtomicInteger runs = new AtomicInteger();
    for (int i = 0; i < 300; i++) {
      workers.runIfFree(() -> {
        runs.incrementAndGet();
        end.acquireUninterruptibly();
      });
    }
    Await.until("the first run has begun", () -> runs.get() > 0);
    workers.close();
    assertEquals(1, runs.get());
    end.release();
  }
}
