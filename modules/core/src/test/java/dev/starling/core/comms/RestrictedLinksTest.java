package dev.starling.core.comms;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.config.CommsConfig;
import dev.starling.core.port.Contact;
import org.junit.jupiter.api.Test;

class RestrictedLinksTest {
  private static final long SECOND_NANOS = 1_000_000_000;

  @Test
  void restrictedLeavesThatComeAndGoShareOneUpdateOfTheRoutes() {
    Pair pair = new Pair();
    Pair.Node base = pair.node("base@h", 1, CommsConfig.DEFAULT);
    base.restricted.add("truck@fleet");
    for (int start = 1; start <= 2; start++) {
      base.connected("truck@fleet", start);
      base.comms.handleContact(pair.now(), "truck@fleet", Contact.SILENT);
      base.comms.handleDisconnected(pair.now(), "truck@fleet");
      assertEquals(SECOND_NANOS, base.comms.untilNextNanos(pair.now()));
      pair.nanos += SECOND_NANOS;
      base.comms.advance(pair.now());
    }
  }
}
