package dev.starling.erldist.connection.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.ErlNodeBuilder;
import org.junit.jupiter.api.Test;

class PollingOptionTest {
  @Test
  void aNodePollsOnlyIfAskedTo() {
    assertFalse(polls(builder()));
    assertEquals(
        Runtime.getRuntime().availableProcessors() > 1, polls(builder().busyPolling(true)));
  }

  private static ErlNodeBuilder builder() {
    return ErlNode.builder("a@127.0.0.1", Cookie.of("polling"));
  }

  private static boolean polls(ErlNodeBuilder builder) {
    try (ErlNode node = builder.build()) {
      return ((NodeEventLoop) node.eventLoop()).polls();
    }
  }
}
