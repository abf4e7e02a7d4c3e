package dev.starling.core.dial;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class FirstDialTest {
  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void oneNodeOfEachPairWaitsAndEachDialsAboutHalfOfTheOthers() {
    for (int a = 0; a < 100; a++) {
      int dials = 0;
      for (int b = 0; b < 100; b++) {
        if (a != b) {
          assertEquals(waits(a, b), !waits(b, a));
          dials += waits(a, b) ? 0 : 1;
        }
      }
      assertEquals(50, dials, 10);
    }
  }

  private boolean waits(int self, int other) {
    return DialPolicy.firstDelayNanos("n" + self + "@host", "n" + other + "@host", random)
        > DialPolicy.LONGEST_FIRST_DELAY_NANOS / 2;
  }
}
