package dev.starling.discovery.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RateLimitTest {
  private static final int PER_SECOND = 100;
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final RateLimit budget = new RateLimit(PER_SECOND, 0);

  @Test
  void limitsTheRatePerSecond() {
    for (int i = 0; i < PER_SECOND; i++) {
      assertTrue(budget.tryAcquire(i));
    }
    assertFalse(budget.tryAcquire(SECOND / 4));
    assertEquals(SECOND * 3 / 4, budget.nanosUntilAvailable(SECOND / 4));
    assertEquals(0, budget.nanosUntilAvailable(SECOND));
    assertTrue(budget.tryAcquire(SECOND));
  }
}
