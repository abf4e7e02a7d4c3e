package dev.starling.erldist.connection.loop;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PollingPauseTest {
  private static final long MILLI = 1_000_000;

  /** The clock overflows during each test. */
  private static final long START = Long.MAX_VALUE - 10;

  private final PollingPause pause = new PollingPause(START);

  @Test
  void fastYieldCausesNoPause() {
    pause.yielded(START, START + MILLI - 1);

    assertTrue(pause.isOver(START + MILLI - 1));
  }

  @Test
  void oneSlowYieldAfterManyFastOnesIsIgnored() {
    yieldFast(PollingPause.ENOUGH_FAST_YIELDS);
    pause.yielded(START, START + MILLI);
    assertTrue(pause.isOver(START + MILLI));

    yieldFast(PollingPause.ENOUGH_FAST_YIELDS - 1);
    pause.yielded(START + MILLI, START + 2 * MILLI);
    assertFalse(pause.isOver(START + 2 * MILLI));
  }

  @ParameterizedTest
  @CsvSource({"1, 20", "3, 60", "60000, 1000"})
  void pauseGrowsWithTheYieldUpToASecond(long yieldMillis, long pauseMillis) {
    long returned = START + yieldMillis * MILLI;
    pause.yielded(START, returned);

    assertFalse(pause.isOver(returned + pauseMillis * MILLI - 1));
    assertTrue(pause.isOver(returned + pauseMillis * MILLI));
  }

  private void yieldFast(int times) {
    for (int i = 0; i < times; i++) {
      pause.yielded(START, START);
    }
  }
}
