package dev.starling.erldist.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.connection.contract.Connection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a second connection from a peer that is already connected. */
class ReplaceTest {
  private static final String PEER = "p@127.0.0.1";

  private final TestNode node = TestNode.start("m@127.0.0.1");

  @AfterEach
  void close() {
    node.close();
  }

  /** Covers the same incarnation of the peer and a new one. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void newConnectionReplacesTheOldOne(int creation) throws IOException {
    try (RawPeer old = RawPeer.connect(node, PEER);
        RawPeer replacement = RawPeer.dial(node).sendName(PEER, creation)) {
      replacement.expectStatus("alive");
      replacement.sendStatus("true").finishDialing();
      old.expectClosed();
      node.handler.awaitEvents(
          "connected " + PEER, "closed " + PEER + " REPLACED", "connected " + PEER);
      assertEquals(creation, node.endpoint.connection(PEER).peer().creation());
      replacement.close();
      node.handler.awaitEvent("closed " + PEER + " REMOTE_CLOSED");
    }
  }

  @Test
  void aConnectionTellsHowLongItsHandshakeTook() throws IOException {
    long beforeNanos = System.nanoTime();
    try (RawPeer slow = RawPeer.dial(node).sendName(PEER, 1)) {
      slow.expectStatus("ok");
      long begunNanos = System.nanoTime();
      RawPeer.connect(node, "other@127.0.0.1").close();
      long delayNanos = System.nanoTime() - begunNanos;
      slow.finishDialing();
      node.handler.awaitEvent("connected " + PEER);

      long tookNanos = node.endpoint.connection(PEER).peer().handshake().toNanos();
      assertTrue(tookNanos >= delayNanos, "the delay of the last message counts");
      assertTrue(tookNanos <= System.nanoTime() - beforeNanos);
    }
  }

  @Test
  void replyFalseKeepsTheOldConnection() throws IOException {
    try (RawPeer old = RawPeer.connect(node, PEER);
        RawPeer replacement = RawPeer.dial(node).sendName(PEER, 2)) {
      replacement.expectStatus("alive");
      replacement.sendStatus("false").expectClosed();
      assertEquals(List.of("connected " + PEER), node.handler.events);
      old.close();
      node.handler.awaitEvent("closed " + PEER + " REMOTE_CLOSED");
    }
  }

  @Test
  void peerWithWrongCookieReplacesNoConnection() throws IOException {
    try (RawPeer old = RawPeer.connect(node, PEER);
        RawPeer stranger = RawPeer.dial(node).sendName(PEER, 2)) {
      stranger.expectStatus("alive");
      stranger.sendStatus("true").sendReply(stranger.readChallenge(), "crumbs");
      stranger.expectClosed();
      assertEquals(List.of("connected " + PEER), node.handler.events);
      old.close();
      node.handler.awaitEvent("closed " + PEER + " REMOTE_CLOSED");
    }
  }

  @Test
  void repliesTrueToAPeerThatHasAnOldConnection() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      node.ports.put(PEER, listener.getLocalPort());
      CompletionStage<Connection> dial = node.endpoint.connect(PEER);
      try (RawPeer dialed = RawPeer.accept(listener)) {
        assertEquals(node.name, dialed.readName());
        dialed.sendStatus("alive").expectStatus("true");
        dialed.finishAccepting(PEER);
        assertTrue(Await.result(dial).peer().dialed());
      }
    }
  }
}
