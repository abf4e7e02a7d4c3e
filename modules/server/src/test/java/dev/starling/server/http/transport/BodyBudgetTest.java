package dev.starling.server.http.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.testkit.support.Await;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class BodyBudgetTest {
  private static final int MEBIBYTE = 1 << 20;

  @Test
  void oneRequestAtATimeExceedsItAndSmallOnesAlwaysPass() throws InterruptedException {
    BodyBudget budget = new BodyBudget(MEBIBYTE, 4 * MEBIBYTE, Duration.ZERO);
    BodyBudget.Share first = budget.newShare();
    BodyBudget.Share second = budget.newShare();
    first.growTo(MEBIBYTE / 2);
    second.growTo(2 * MEBIBYTE);
    assertEquals(HttpStatus.SERVICE_UNAVAILABLE, refusal(first, MEBIBYTE));
    budget.newShare().growTo(BodyBudget.FREE_BYTES);
    second.growTo(4 * MEBIBYTE);
    assertEquals(HttpStatus.CONTENT_TOO_LARGE, refusal(second, 4 * MEBIBYTE + 1));
    second.reduceTo(0);
    first.growTo(4 * MEBIBYTE);
    assertEquals(HttpStatus.SERVICE_UNAVAILABLE, refusal(second, MEBIBYTE));
  }

  @Test
  void aRequestWaitsForRoom() throws Exception {
    BodyBudget budget = new BodyBudget(MEBIBYTE, 4 * MEBIBYTE, Duration.ofMinutes(1));
    BodyBudget.Share first = budget.newShare();
    first.growTo(2 * MEBIBYTE);
    FutureTask<Boolean> second =
        new FutureTask<>(() -> {
          budget.newShare().growTo(2 * MEBIBYTE);
          return true;
        });
    Thread thread = new Thread(second);
    thread.start();
    while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
      thread.join(1);
    }
    assertFalse(second.isDone());
    first.reduceTo(0);
    second.get(30, TimeUnit.SECONDS);
  }

  @Test
  void aSmallBodyNeverWaitsAndAShareIsInTheWayOnlyOfThoseThatDo() throws Exception {
    BodyBudget budget = new BodyBudget(MEBIBYTE, 4 * MEBIBYTE, Duration.ofMinutes(1));
    BodyBudget.Share stalled = budget.newShare();
    stalled.growTo(2 * MEBIBYTE);
    BodyBudget.Share small = budget.newShare();
    small.markAsSmall();
    small.growTo(BodyBudget.FREE_BYTES_OF_SMALL);
    assertFalse(stalled.isInTheWay());

    FutureTask<Boolean> large =
        new FutureTask<>(() -> {
          budget.newShare().growTo(MEBIBYTE);
          return true;
        });
    new Thread(large).start();
    Await.until("the large body waits", stalled::isInTheWay);
    assertFalse(small.isInTheWay());
    stalled.reduceTo(0);
    large.get(30, TimeUnit.SECONDS);
  }

  private static HttpStatus refusal(BodyBudget.Share share, long bytes) {
    return assertThrows(ApiError.class, () -> share.growTo(bytes)).status();
  }
}
