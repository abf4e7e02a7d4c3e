package dev.starling.erldist.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ThrottleTest {
  @Test
  void passesABurstAndThenOneForEachInterval() {
    AtomicLong nanos = new AtomicLong(-5);
    Throttle throttle = Throttle.perSecond(10, nanos::get);
    assertEquals(0, throttle.nanosUntilFree());
    assertEquals(10, IntStream.range(0, 30).filter(each -> throttle.take()).count());
    assertEquals(100_000_000, throttle.nanosUntilFree());
    nanos.addAndGet(throttle.nanosUntilFree());
    assertTrue(throttle.take());
    assertFalse(throttle.take());
  }
}
