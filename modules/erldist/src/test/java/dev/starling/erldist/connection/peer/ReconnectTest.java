package dev.starling.erldist.connection.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.erldist.connection.Await;
import dev.starling.erldist.connection.RawPeer;
import dev.starling.erldist.connection.TestNode;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.SocketTransport;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a dial beside a connection that has stalled. */
class ReconnectTest {
  private static final String PEER = "p@127.0.0.1";

  /** Any connection has been silent for so long. */
  private static final Duration AT_ONCE = Duration.ZERO;

  private final TestNode node = TestNode.start("m@127.0.0.1");
  private final ServerSocket listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());

  ReconnectTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    node.close();
    listener.close();
  }

  private RawPeer connect(String peer) throws IOException {
    node.ports.put(peer, listener.getLocalPort());
    RawPeer old = RawPeer.connect(node, peer);
    node.handler.awaitEvent("connected " + peer);
    return old;
  }

  private RawPeer acceptDial() throws IOException {
    RawPeer dialed = RawPeer.accept(listener);
    assertEquals(node.name, dialed.readName());
    return dialed;
  }

  private Connection connection() {
    Connection connection = node.endpoint.connection(PEER);
    assertNotNull(connection);
    return connection;
  }

  @Test
  void theOldConnectionEndsOnlyWhenTheNewOneWorks() throws IOException {
    try (RawPeer old = connect(PEER)) {
      CompletionStage<Connection> dial = node.endpoint.reconnect(PEER, AT_ONCE);
      try (RawPeer dialed = acceptDial()) {
        dialed.sendStatus("alive").expectStatus("true");
        assertEquals(List.of("connected " + PEER), node.handler.events);

        dialed.finishAccepting(PEER);

        assertSame(Await.result(dial), connection());
        old.expectClosed();
        node.handler.awaitEvents(
            "connected " + PEER, "closed " + PEER + " REPLACED", "connected " + PEER);
      }
    }
  }

  @Test
  void aFailedDialLeavesTheOldConnection() throws IOException {
    try (RawPeer old = connect(PEER)) {
      listener.close();

      assertEquals(
          ConnectFailure.REFUSED, Await.failure(node.endpoint.reconnect(PEER, AT_ONCE)).failure());
      assertEquals(List.of("connected " + PEER), node.handler.events);
      old.close();
      node.handler.awaitEvent("closed " + PEER + " REMOTE_CLOSED");
    }
  }

  @Test
  void nothingIsDialedWithoutAStalledConnection() throws IOException {
    node.ports.put(PEER, listener.getLocalPort());
    assertEquals(
        ConnectFailure.LOCAL, Await.failure(node.endpoint.reconnect(PEER, AT_ONCE)).failure());
    try (RawPeer unused = connect(PEER)) {
      CompletionStage<Connection> dial = node.endpoint.reconnect(PEER, Duration.ofHours(1));

      assertEquals(ConnectFailure.LOCAL, Await.failure(dial).failure());
    }
  }

  @Test
  @Tag("slow")
  void aConnectionThatRecoversDuringTheHandshakeStays() throws IOException {
    Duration quiet = Duration.ofSeconds(1);
    try (RawPeer old = connect(PEER)) {
      Connection kept = connection();
      Await.until("it is silent", () -> kept.silentNanos() >= quiet.toNanos());
      CompletionStage<Connection> dial = node.endpoint.reconnect(PEER, quiet);
      try (RawPeer dialed = acceptDial()) {
        old.sendHex("00000000");
        Await.until("the tick has arrived", () -> kept.silentNanos() < quiet.toNanos());

        dialed.sendStatus("alive").expectStatus("false");

        assertEquals(ConnectFailure.LOCAL, Await.failure(dial).failure());
        assertSame(kept, connection());
      }
    }
  }

  @Test
  @Tag("slow")
  void aDialThatGetsNoAnswerEndsWhenTheConnectionRecovers() throws IOException {
    Duration quiet = Duration.ofSeconds(1);
    try (TestNode lost =
            TestNode.startWithResolver(
                "n@127.0.0.1", name -> new CompletableFuture<>(), options -> options);
        RawPeer old = RawPeer.connect(lost, PEER)) {
      lost.handler.awaitEvent("connected " + PEER);
      Connection kept = lost.handler.connected.get(0);
      Await.until("it is silent", () -> kept.silentNanos() >= quiet.toNanos());
      var dial = lost.endpoint.reconnect(PEER, quiet).toCompletableFuture();
      lost.onLoop(() -> assertFalse(dial.isDone()));

      Await.until(
          "ticks end the dial",
          () -> {
            old.sendHex("00000000");
            return dial.isDone();
          });

      assertEquals(ConnectFailure.LOCAL, Await.failure(dial).failure());
    }
  }

  /** If both dials went on, each side could close the connection that the other one keeps. */
  @ParameterizedTest
  @CsvSource({"a@127.0.0.1,nok", "z@127.0.0.1,alive"})
  void theGreaterNameWinsIfBothDial(String peer, String status) throws IOException {
    try (RawPeer unused = connect(peer)) {
      node.endpoint.reconnect(peer, AT_ONCE);
      try (RawPeer unanswered = acceptDial();
          RawPeer crossing = RawPeer.dial(node).sendName(peer, 1)) {
        crossing.expectStatus(status);
      }
    }
  }

  @Test
  void theNewConnectionUsesSmallPackets() throws IOException {
    assumeTrue(SocketTransport.best() == SocketTransport.EPOLL, "Netty's epoll is not available");
    try (RawPeer unused = connect(PEER)) {
      assertTrue(segmentBytes() > 1_220);
      CompletionStage<Connection> dial = node.endpoint.reconnect(PEER, AT_ONCE);
      try (RawPeer dialed = acceptDial()) {
        dialed.sendStatus("ok").finishAccepting(PEER);
        Await.result(dial);

        assertTrue(segmentBytes() <= 1_220);
      }
    }
  }

  private long segmentBytes() {
    return ((EpollSocketChannel) ((TcpConnection) connection()).channel()).tcpInfo().advmss();
  }
}
