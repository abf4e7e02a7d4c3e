package dev.starling.core.link;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class OutagesTest {
  private final Outages outages = new Outages(new Capacity(() -> 1));
  private long peerMillis = 1_800_000_000_000L;
  private long ownMillis;

  OutagesTest() {
    outages.handleArrival(ownMillis, peerMillis);
  }

  private void pass(long millis) {
    ownMillis += millis;
    peerMillis += millis;
  }

  private boolean isLate(long tookMillis) {
    pass(tookMillis + 1);
    outages.handleArrival(ownMillis, peerMillis - tookMillis);
    return outages.lateMillis(peerMillis - tookMillis) > 0;
  }

  private void check(long backMillis) {
    pass(backMillis + 10);
    outages.handleReceipt(ownMillis, peerMillis - backMillis, backMillis + 10);
  }

  @Test
  void oneRoundTripShowsThatAClockHasStoodStill() {
    for (int round = 0; round < 2; round++) {
      ownMillis += 20_000;
      assertTrue(isLate(10));
      assertTrue(outages.needsCheck(ownMillis - 1));
      assertFalse(outages.needsCheck(ownMillis));
      check(10);
      assertFalse(isLate(10));
    }
  }

  @Test
  void twoRoundTripsShowThatThePathIsLonger() {
    for (long millis : new long[] {5_000, 10_000}) {
      assertTrue(isLate(millis));
      check(millis);
      assertTrue(isLate(millis));
      check(millis);
      assertFalse(isLate(millis));
    }
  }

  @Test
  void monthsOfDriftAreNoOutageAndHideNone() {
    for (int day = 0; day < 200; day++) {
      pass(86_400_000);
      ownMillis += day < 100 ? 8_000 : -8_000;
      assertFalse(isLate(10));
      assertTrue(isLate(3_000));
    }
  }
}
