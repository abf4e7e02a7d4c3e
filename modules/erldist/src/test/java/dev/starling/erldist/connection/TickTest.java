package dev.starling.erldist.connection;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.PacedConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests ticks over real sockets, with a short tick time. */
@Tag("slow")
class TickTest {
  private static final String PEER = "p@127.0.0.1";
  private static final Duration TICK_TIME = Duration.ofMillis(400);

  @Test
  void silentPeerGetsTicksAndIsThenDropped() throws IOException {
    try (TestNode node = TestNode.start("m@127.0.0.1", o -> o.tickTime(TICK_TIME));
        RawPeer silent = RawPeer.connect(node, PEER)) {
      assertArrayEquals(new byte[12], silent.readBytes(12), "three ticks arrive");
      silent.expectClosed();
      node.handler.awaitEvents("connected " + PEER, "closed " + PEER + " TICK_TIMEOUT");
    }
  }

  @Test
  void peerThatSendsTicksStaysConnected() throws IOException {
    try (TestNode node = TestNode.start("m@127.0.0.1", o -> o.tickTime(TICK_TIME));
        RawPeer peer = RawPeer.connect(node, PEER)) {
      for (int i = 0; i < 12; i++) {
        assertArrayEquals(new byte[4], peer.readBytes(4), "tick " + i);
        peer.sendHex("00000000");
      }
      assertEquals(List.of("connected " + PEER), node.handler.events);
      assertEquals(0, node.handler.messages.size());
    }
  }

  @Test
  void aConnectionThatMayBeSilentOutlastsOthers() throws IOException {
    RecordingHandler handler =
        new RecordingHandler() {
          @Override
          public void connected(Connection connection) {
            if (connection.peer().node().equals(PEER)) {
              ((PacedConnection) connection).allowSilence(Duration.ofHours(1));
            }
            super.connected(connection);
          }
        };
    try (TestNode node =
            TestNode.startWithHandler("m@127.0.0.1", handler, o -> o.tickTime(TICK_TIME));
        RawPeer unused = RawPeer.connect(node, PEER)) {
      node.handler.awaitEvents("connected " + PEER);
      try (RawPeer later = RawPeer.connect(node, "q@127.0.0.1")) {
        later.expectClosed();
      }
      node.handler.awaitEvents(
          "connected " + PEER, "connected q@127.0.0.1", "closed q@127.0.0.1 TICK_TIMEOUT");
    }
  }
}
