package dev.starling.swarm.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Value;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.TupleTerm;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlainMessageServerTest {
  private final List<Value> received = new ArrayList<>();
  private final List<String> refused = new ArrayList<>();
  private final PlainMessageServer server =
      new PlainMessageServer(
          1_000, (from, body) -> received.add(body), (from, lostState, text) -> refused.add(from));

  private void send(int bytes) {
    try (ErlNode node = ErlNode.builder("p@127.0.0.1", Cookie.of("c")).build()) {
      LocalProcess self = node.spawn(server);
      server.messageFrom(
          "beam@127.0.0.1",
          self,
          TupleTerm.of(ErlTransport.SWARM_MSG, BinaryTerm.wrap(new byte[bytes])));
    }
  }

  @Test
  void dropsAndCountsMessagesAboveTheLimit() {
    send(900);
    send(1_001);
    assertEquals(1, received.size());
    assertEquals(1, server.tooLargeMessages());
    assertEquals(List.of("beam@127.0.0.1"), refused);
    assertEquals(0, server.malformedMessages());
  }
}
