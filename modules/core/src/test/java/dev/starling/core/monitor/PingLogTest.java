package dev.starling.core.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PingLogTest {
  private final PingLog log = new PingLog();

  @Test
  void anAnswerGivesItsRoundTripTimeOnce() {
    log.sent(7, 1_000);

    assertEquals(250, log.answered(7, 1_250));
    assertEquals(PingLog.UNKNOWN, log.answered(7, 1_300), "already answered");
  }

  @Test
  void answersMayComeOutOfOrder() {
    log.sent(1, 100);
    log.sent(2, 200);

    assertEquals(50, log.answered(2, 250));
    assertEquals(300, log.answered(1, 400));
  }

  @Test
  void anAnswerToAPingNeverSentIsUnknown() {
    assertEquals(PingLog.UNKNOWN, log.answered(0, 5), "no ping was sent");
    log.sent(1, 100);
    assertEquals(PingLog.UNKNOWN, log.answered(2, 150));
  }

  @Test
  void thePingBeforeTheLastSixtyIsForgotten() {
    for (int sequence = 1; sequence <= 61; sequence++) {
      log.sent(sequence, sequence);
    }

    assertEquals(PingLog.UNKNOWN, log.answered(1, 100));
    assertEquals(98, log.answered(2, 100));
  }

  @Test
  void lossCountsDecidedPingsOnly() {
    log.sent(1, seconds(0));
    log.sent(2, seconds(1));
    log.sent(3, seconds(2));
    log.answered(1, seconds(0) + 5);

    assertEquals(0.0, log.loss(seconds(5)), "two pings may still be answered");
    assertEquals(
        1.0 / 2, log.loss(seconds(6)), "the second ping was sent 5 s ago, the third 4 s ago");
    assertEquals(2.0 / 3, log.loss(seconds(7)));
  }

  @Test
  void noPingMeansNoLoss() {
    assertEquals(0.0, log.loss(seconds(100)));
  }

  @Test
  void anAnswerAfterFiveSecondsCountsAsLoss() {
    log.sent(1, 0);
    log.sent(2, 0);
    log.answered(1, seconds(5));
    log.answered(2, seconds(5) - 1);

    assertEquals(1.0 / 2, log.loss(seconds(9)));
  }

  @Test
  void openPingsAreLostWhenTheConnectionCloses() {
    log.sent(1, 0);
    log.answered(1, 10);
    log.sent(2, 20);
    log.abandon();

    assertEquals(1.0 / 2, log.loss(30));
    assertEquals(PingLog.UNKNOWN, log.answered(2, 40));
    assertFalse(log.awaitsAnswer(0));
  }

  @Test
  void lossIsOfTheLastSixtyPingsOnly() {
    log.sent(1, 0);
    for (int sequence = 2; sequence <= 61; sequence++) {
      log.sent(sequence, seconds(10));
      log.answered(sequence, seconds(10) + 1);
    }

    assertEquals(0.0, log.loss(seconds(60)), "the lost ping is no longer among the last 60");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -5_000, Long.MAX_VALUE - 3, Long.MIN_VALUE})
  void theOriginOfTheClockDoesNotMatter(long originNanos) {
    log.sent(1, originNanos);
    log.sent(2, originNanos + 10);

    assertEquals(20, log.answered(1, originNanos + 20));
    assertEquals(1.0 / 2, log.loss(originNanos + 10 + seconds(5)));
    assertTrue(log.awaitsAnswer(originNanos));
  }

  @Test
  void aPingAwaitsItsAnswerFromTheMomentGiven() {
    log.sent(1, 100);

    assertTrue(log.awaitsAnswer(99));
    assertFalse(log.awaitsAnswer(100), "the ping was sent at this time, not later");
    log.answered(1, 150);
    assertFalse(log.awaitsAnswer(99), "answered");
  }

  private static long seconds(long seconds) {
    return TimeUnit.SECONDS.toNanos(seconds);
  }
}
