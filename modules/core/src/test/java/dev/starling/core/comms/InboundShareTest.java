package dev.starling.core.comms;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.port.Now;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class InboundShareTest {
  private static final Value LARGE = Value.of("x".repeat(500_000));

  private final Inbound inbound = new Inbound(CommsConfig.DEFAULT, event -> {});
  private long session;

  private boolean takesFromNewSession(String from) {
    var message = new CommsMessage.Critical(++session, 1, 1, 1, false, LARGE);
    return inbound.handleCritical(new Now(0, 0), from, null, message, 1) == null;
  }

  @Test
  void aFloodThatKeepsRestartingLeavesRoomForOthers() {
    for (int round = 0; round < 2; round++) {
      assertTrue(takesFromNewSession("faulty"));
      for (long bytes = 0; bytes < 2 * CommsConfig.DEFAULT.maxUnhandledBytes(); bytes += 500_000) {
        takesFromNewSession("faulty");
      }
      assertFalse(takesFromNewSession("faulty"));
      assertTrue(takesFromNewSession("other"));
      inbound.handled(
          inbound.waiting().stream().map(SwarmEvent.MessageReceived::number).toList(), false);
    }
  }
}
