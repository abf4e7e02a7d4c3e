package dev.starling.core.restricted.leaf;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.port.Now;
import org.junit.jupiter.api.Test;

class BaseClockTest {
  private final BaseClock clock = new BaseClock();

  /** The monotonic clock wraps around after half a second. */
  private static Now at(long millis) {
    return new Now(Long.MAX_VALUE + (millis - 500) * 1_000_000, 0);
  }

  @Test
  void theTimeGoesOnWhenTheMonotonicClockWraps() {
    clock.handleTold(at(0), 70_000);
    assertEquals(71_000, clock.millis(at(1_000)));
  }

  @Test
  void aLateAnswerSetsTheTimeBackOnlyAsFarAsIsCertain() {
    clock.handleTold(at(1_000), 70_000);
    clock.handleAnswer(at(31_000), 69_990, at(1_000).elapsedNanos());
    assertEquals(99_990, clock.millis(at(31_000)));
  }
}
