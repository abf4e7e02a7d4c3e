package dev.starling.core.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A piece leaves every 20 ms, on a path with a round trip of 100 ms. */
class JitterTest {
  private static final long MILLI = 1_000_000;
  private static final int PIECE_BYTES = 1_400;

  private final Jitter jitter = new Jitter(0);
  private Flight.Mark last = new Flight.Mark(0, 0, 0, 0, 0, 0);

  private void confirm(int times, String waitsMillis) {
    for (String millis : (waitsMillis + " ").repeat(times).trim().split(" ", -1)) {
      long number = last.number() + 1;
      Flight.Mark mark =
          new Flight.Mark(number, number * PIECE_BYTES, 0, 0, 0, number * 20 * MILLI);
      long waitNanos = Long.parseLong(millis) * MILLI;
      long nowNanos = mark.sentNanos() + 100 * MILLI + waitNanos;
      jitter.handleConfirmed(nowNanos, last, mark, waitNanos, 50 * PIECE_BYTES);
      last = mark;
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "bunches, 70 50 30 10, 60",
    "bunches behind a queue, 370 350 330 310, 60",
    "a standing queue, 300 300 300, 0",
    "a queue that grows and drains, 0 30 60 50 40 30 20 10, 0",
    "lost packets, 0 0 0 120 100 80 60 40 20, 0"
  })
  void onlyBunchesWithoutALossCount(String what, String waitsMillis, long expectedMillis) {
    confirm(50, waitsMillis);
    assertEquals(expectedMillis * MILLI, jitter.nanos(), what);
  }

  @Test
  void aFewBunchesDoNotCount() {
    confirm(5, "70 50 30 10");
    confirm(100, "10");
    assertEquals(0, jitter.nanos());
  }

  @Test
  void jitterIsForgottenWithinSeconds() {
    confirm(50, "70 50 30 10");
    confirm(200, "10");
    assertEquals(0, jitter.nanos());
  }
}
