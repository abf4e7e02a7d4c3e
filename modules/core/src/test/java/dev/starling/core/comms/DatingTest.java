package dev.starling.core.comms;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.message.CommsMessage.Dated;
import dev.starling.core.message.CommsMessage.Relayed;
import org.junit.jupiter.api.Test;

class DatingTest {
  @Test
  void ownAndRelayedMessagesWithALifetimeLeaveDated() {
    Pair pair = new Pair();
    Pair.Node node = pair.node("r", 10, CommsConfig.DEFAULT);
    node.connected("a", 20);
    node.connected("b", 30);
    Dated dated = new Dated(Priority.HIGH, false, 0, 200, Value.of("stop"));

    node.comms.send(pair.now(), "b", dated.body(), Priority.HIGH, 200_000_000, Completion.IGNORED);
    node.receives("a", new Relayed("a", 20, 1, "b", 1, dated, 200));
    node.receives("a", new Relayed("a", 20, 2, "b", 1, dated.undated(), 200));
    node.links.pull(pair.now(), "b");

    assertEquals(dated, node.sent.remove().message());
    assertEquals(new Relayed("a", 20, 1, "b", 2, dated, 200), node.sent.remove().message());
    assertEquals(new Relayed("a", 20, 2, "b", 2, dated, 200), node.sent.remove().message());
  }
}
