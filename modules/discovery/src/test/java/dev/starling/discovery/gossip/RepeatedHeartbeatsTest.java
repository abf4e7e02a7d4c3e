package dev.starling.discovery.gossip;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RepeatedHeartbeatsTest {
  private final RepeatedHeartbeats repeated = new RepeatedHeartbeats();

  @Test
  void nothingIsSkippedAmongFewNodes() {
    report(RepeatedHeartbeats.MANY_NODES - 1);
    assertFalse(repeated.canSkip(heartbeat(0), 1));
  }

  @Test
  void amongManyOnlyTheSameBytesAreSkippedAndOnlyForAWhile() {
    report(RepeatedHeartbeats.MANY_NODES);
    assertTrue(repeated.canSkip(heartbeat(0), RepeatedHeartbeats.SKIP_NANOS - 1));
    assertFalse(repeated.canSkip(new Heartbeat("n0@host", new byte[] {2}).encode(), 1));
    assertFalse(repeated.canSkip(heartbeat(0), RepeatedHeartbeats.SKIP_NANOS));
  }

  private void report(int nodes) {
    for (int i = 0; i < nodes; i++) {
      repeated.reported(heartbeat(i), 0);
    }
  }

  private static byte[] heartbeat(int node) {
    return new Heartbeat("n" + node + "@host", new byte[] {1}).encode();
  }
}
