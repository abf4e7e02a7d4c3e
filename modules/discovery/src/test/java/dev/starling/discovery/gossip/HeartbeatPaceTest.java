package dev.starling.discovery.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatPaceTest {
  private static final long SECOND = 1_000_000_000;

  private final HeartbeatPace pace = new HeartbeatPace();

  @ParameterizedTest
  @CsvSource({"0, 0", "32, 0", "48, 3", "320, 20", "960, 60", "4000, 60"})
  void pauseGrowsWithTheSwarmUpToAMinute(int nodes, int seconds) {
    receive(nodes, 2);

    assertEquals(seconds, pauseSeconds());
  }

  @Test
  void namesThatAppearOnceDoNotCount() {
    receive(5_000, 1);

    assertEquals(0, pauseSeconds());
  }

  @Test
  void copiesOfAHeartbeatCountOnce() {
    receive(3, 5_000);

    assertEquals(0, pauseSeconds());
  }

  @Test
  void nodesThatHaveGoneAreForgotten() {
    receive(320, 2);
    long later = HeartbeatPace.FORGET_NANOS;

    assertFalse(pace.trySend(later - 1, later - 1));
    assertTrue(pace.trySend(later, later));
  }

  @Test
  void oneRequiredHeartbeatIsSentDespiteThePause() {
    receive(320, 2);
    pace.requireNext();

    assertTrue(pace.trySend(0, SECOND));
    assertFalse(pace.trySend(SECOND, 2 * SECOND));
  }

  private void receive(int nodes, int times) {
    for (int i = 0; i < nodes * times; i++) {
      pace.handleReceived(("n" + i % nodes).getBytes(StandardCharsets.US_ASCII), 0);
    }
  }

  private int pauseSeconds() {
    int seconds = 0;
    while (!pace.trySend(0, seconds * SECOND)) {
      seconds++;
    }
    return seconds;
  }
}
