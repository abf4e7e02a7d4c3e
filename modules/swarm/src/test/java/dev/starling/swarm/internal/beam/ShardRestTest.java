package dev.starling.swarm.internal.beam;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ShardRestTest {
  private final ShardRest rest = new ShardRest();

  private void assertRest(int fromMinute, int toMinute) {
    rest.begin(MINUTES.toNanos(fromMinute));
    assertFalse(rest.endIfDue(MINUTES.toNanos(toMinute) - 1));
    assertTrue(rest.endIfDue(MINUTES.toNanos(toMinute)));
    assertFalse(rest.endIfDue(MINUTES.toNanos(toMinute)));
  }

  @Test
  void growsToFourMinutesWhileTheFailuresGoOn() {
    rest.begin(-1);
    assertRest(0, 1);
    assertRest(1, 3);
    assertRest(3, 7);
    assertRest(7, 11);
    assertRest(20, 21);
  }
}
