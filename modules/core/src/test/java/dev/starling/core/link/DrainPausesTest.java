package dev.starling.core.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.port.Now;
import org.junit.jupiter.api.Test;

class DrainPausesTest {
  @Test
  void theClockOfMarksIgnoresStepsOfTheWallClock() {
    DrainPauses pauses = new DrainPauses(() -> 0);
    long startNanos = Long.MAX_VALUE - 1_500_000_000;

    assertEquals(5_000_000, pauses.millis(new Now(startNanos, 5_000_000)));
    assertEquals(5_001_000, pauses.millis(new Now(startNanos + 1_000_000_000, 9_000_000)));
    assertEquals(5_002_000, pauses.millis(new Now(startNanos + 2_000_000_000, -1)));
  }
}
