package dev.starling.core.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Three probes in a row follow a long wait on a wide link, and each finds the path empty. */
class ProberTest {
  private static final long MILLI = 1_000_000;
  private static final double BYTES_PER_SECOND = 350_000;

  private final Capacity capacity = new Capacity(() -> 1);
  private final PathDelay delay = new PathDelay();
  private final Flight flight = new Flight(0, 0);
  private final Prober prober =
      new Prober(0, new Window(0, capacity), capacity, delay, new Jitter(0), flight);

  private void sample(long waitMillis) {
    delay.sample(0, (100 + waitMillis) * MILLI, 50 + waitMillis, 50, 0);
  }

  private void probeThreeTimes(boolean wasFull) {
    capacity.set(BYTES_PER_SECOND);
    sample(0);
    for (int i = 1; i <= 3; i++) {
      long nowNanos = i * 5_000L * MILLI;
      sample(800);
      prober.beginOutOfTurn(nowNanos);
      assertTrue(prober.advance(nowNanos));
      Flight.Mark mark = Objects.requireNonNull(flight.confirm(flight.add(0, 0, 0, nowNanos)));
      sample(0);
      prober.handleConfirmed(nowNanos + 100 * MILLI, mark, true, wasFull);
    }
  }

  @Test
  void onAFullLinkTheCapacityHasFallen() {
    probeThreeTimes(true);

    assertTrue(capacity.bytesPerSecond() < BYTES_PER_SECOND / 2);
  }

  @Test
  void onALinkWithRoomTheyAreLuckUnderJitter() {
    probeThreeTimes(false);

    assertEquals(BYTES_PER_SECOND, capacity.bytesPerSecond());
  }
}
