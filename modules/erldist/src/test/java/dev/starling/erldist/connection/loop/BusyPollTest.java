package dev.starling.erldist.connection.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.netty.channel.SelectStrategy;
import io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BusyPollTest {
  private long nowNanos;
  private long nanosPerReading = 1_000;
  private int yields;
  private final BusyPoll busyPoll = new BusyPoll(() -> nowNanos += nanosPerReading, () -> yields++);
  private int ready;

  private int next(boolean hasTasks) throws Exception {
    return busyPoll.calculateStrategy(() -> ready, hasTasks);
  }

  /** Polls without finding events until the loop should block. */
  private void pollWithoutEvents() {
    assertTimeoutPreemptively(
        Duration.ofSeconds(20),
        () -> {
          int strategy = next(false);
          assertEquals(SelectStrategy.CONTINUE, strategy, "the loop polls first");
          while (strategy == SelectStrategy.CONTINUE) {
            strategy = next(false);
          }
          assertEquals(SelectStrategy.SELECT, strategy);
        });
  }

  private void assertBlocks(int times) throws Exception {
    for (int i = 0; i < times; i++) {
      assertEquals(SelectStrategy.SELECT, next(false), "blocks at once, " + i + " of " + times);
    }
  }

  @Test
  void pollsLessOftenAfterEachFruitlessPoll() throws Exception {
    for (int sleeps = 1; sleeps <= BusyPoll.MAX_SLEEPS; sleeps *= 2) {
      pollWithoutEvents();
      assertBlocks(sleeps);
    }
    pollWithoutEvents();
    assertBlocks(BusyPoll.MAX_SLEEPS);
    assertEquals(SelectStrategy.CONTINUE, next(false));
  }

  @Test
  void pollsThatFindEventsResetTheBackoff() throws Exception {
    pollWithoutEvents();
    assertBlocks(1);
    for (int found = 0; found < BusyPoll.MAX_SLEEPS; found++) {
      assertEquals(SelectStrategy.CONTINUE, next(false));
      ready = 3;
      assertEquals(3, next(false), "returned at once");
      ready = 0;
    }
    pollWithoutEvents();
    assertBlocks(1);
  }

  @Test
  void doesNotPollForAWhileAfterASlowYield() throws Exception {
    nanosPerReading = 3_000_000;
    assertEquals(SelectStrategy.CONTINUE, next(false));
    nanosPerReading = 1_000;
    assertBlocks(2 * BusyPoll.MAX_SLEEPS);

    nowNanos += Duration.ofSeconds(1).toNanos();
    assertEquals(SelectStrategy.CONTINUE, next(false));
  }

  @Test
  void yieldsOnlyOnceInEachWaitWhileSocketsAnswerQuickly() throws Exception {
    for (int i = 0; i < BusyPoll.ENOUGH_QUICK_ANSWERS; i++) {
      assertEquals(5, yieldsUntilAnswerAfter(5));
    }
    assertEquals(1, yieldsUntilAnswerAfter(5));
    assertEquals(1, yieldsUntilAnswerAfter(5));
  }

  @Test
  void yieldsAfterEachPollAgainWhenAnAnswerIsLate() throws Exception {
    receiveQuickAnswers();
    nanosPerReading = BusyPoll.QUICK_NANOS / 2;
    assertEquals(3, yieldsUntilAnswerAfter(3));

    nanosPerReading = 1_000;
    assertEquals(5, yieldsUntilAnswerAfter(5));
  }

  @Test
  void yieldsAfterEachPollAgainWhenAnotherThreadSubmitsATask() throws Exception {
    receiveQuickAnswers();
    NodeEventLoop loop =
        new NodeEventLoop(
            null, task -> new Thread(task).start(), NioIoHandler.newFactory(), busyPoll);
    loop.submit(() -> {}).sync();
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
    assertEquals(5, yieldsUntilAnswerAfter(5));
  }

  @Test
  void yieldsAfterEachPollAgainWhenATaskEndsAWait() throws Exception {
    receiveQuickAnswers();
    next(false);
    next(true);
    assertEquals(5, yieldsUntilAnswerAfter(5));
  }

  private void receiveQuickAnswers() throws Exception {
    for (int i = 0; i < BusyPoll.ENOUGH_QUICK_ANSWERS; i++) {
      yieldsUntilAnswerAfter(1);
    }
  }

  /** Returns the number of yields in a wait that a socket ends after this many empty polls. */
  private int yieldsUntilAnswerAfter(int polls) throws Exception {
    yields = 0;
    for (int i = 0; i < polls; i++) {
      assertEquals(SelectStrategy.CONTINUE, next(false));
    }
    ready = 1;
    assertEquals(1, next(false));
    ready = 0;
    return yields;
  }

  @Test
  void tasksNeverWait() throws Exception {
    assertEquals(0, next(true));
    ready = 2;
    assertEquals(2, next(true));
    ready = 0;
    pollWithoutEvents();
    assertEquals(0, next(true), "the loop does not block while there are tasks");
    assertBlocks(1);
  }
}
