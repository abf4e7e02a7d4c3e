package dev.starling.erldist.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.frame.LargeTerms;
import dev.starling.erldist.endpoint.DistEndpoint;
import dev.starling.erldist.endpoint.DistEndpointBuilder;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.channel.DefaultEventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits of an endpoint, and peers that violate the protocol. */
class LimitsTest {
  private static final String US = "m@127.0.0.1";
  private static final String PEER = "p@127.0.0.1";
  private static final Duration BRIEF = Duration.ofMillis(200);

  @Test
  void newHandshakeReplacesTheOldest() throws IOException {
    try (TestNode node = TestNode.start(US, o -> o.maxHandshakes(2));
        RawPeer first = RawPeer.dial(node);
        RawPeer second = RawPeer.dial(node).sendName("q@127.0.0.1", 1);
        RawPeer third = RawPeer.dial(node).sendName(PEER, 1)) {
      first.expectClosed();
      third.expectStatus("ok");
      second.expectStatus("ok");
      third.finishDialing();
      second.finishDialing();
      node.handler.awaitEvents("connected " + PEER, "connected q@127.0.0.1");
    }
  }

  @Test
  void dialsHaveALimit() throws IOException {
    try (TestNode node = TestNode.start(US, o -> o.maxHandshakes(1));
        ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      node.ports.put(PEER, silent.getLocalPort());
      CompletionStage<Connection> dial = node.endpoint.connect(PEER);
      assertEquals(
          ConnectFailure.LOCAL, Await.failure(node.endpoint.connect("q@127.0.0.1")).failure());
      assertTrue(Await.result(node.endpoint.disconnect(PEER)));
      assertEquals(ConnectFailure.LOCAL, Await.failure(dial).failure());
    }
  }

  @Test
  void replacementIsAllowedAtTheConnectionLimit() throws IOException {
    try (TestNode node = TestNode.start(US, o -> o.maxConnections(1));
        RawPeer peer = RawPeer.connect(node, PEER);
        RawPeer other = RawPeer.dial(node).sendName("q@127.0.0.1", 1);
        RawPeer again = RawPeer.dial(node).sendName(PEER, 2)) {
      other.expectStatus("not_allowed");
      other.expectClosed();
      assertEquals(
          ConnectFailure.LOCAL, Await.failure(node.endpoint.connect("q@127.0.0.1")).failure());
      again.expectStatus("alive");
      again.sendStatus("true").finishDialing();
      peer.expectClosed();
    }
  }

  @Test
  void onlyOneOfTwoHandshakesGetsTheLastPlace() throws IOException {
    try (TestNode node = TestNode.start(US, o -> o.maxConnections(1));
        RawPeer one = RawPeer.dial(node).sendName(PEER, 1);
        RawPeer two = RawPeer.dial(node).sendName("q@127.0.0.1", 1)) {
      one.expectStatus("ok");
      two.expectStatus("ok");
      one.finishDialing();
      two.finishDialing().expectClosed();
      node.handler.awaitEvents("connected " + PEER);
    }
  }

  @Test
  void silentPeerIsDisconnectedAfterTheHandshakeTimeout() throws IOException {
    try (TestNode node = TestNode.start(US, o -> o.handshakeTimeout(BRIEF));
        RawPeer silent = RawPeer.dial(node)) {
      silent.expectClosed();
    }
  }

  @Test
  void slowPeerIsDisconnectedAfterTheHandshakeTimeout() throws IOException {
    try (TestNode node = TestNode.start(US, o -> o.handshakeTimeout(BRIEF));
        RawPeer slow = RawPeer.dial(node)) {
      slow.sendHex("0400");
      assertThrows(
          SocketException.class,
          () -> {
            while (true) {
              slow.sendHex("4e");
              LockSupport.parkNanos(BRIEF.toNanos() / 40);
            }
          });
    }
  }

  @Test
  void dialOfASilentNodeTimesOut() throws IOException {
    try (TestNode node = TestNode.start(US, o -> o.handshakeTimeout(BRIEF));
        ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      node.ports.put(PEER, silent.getLocalPort());
      ConnectException failure = Await.failure(node.endpoint.connect(PEER));
      assertEquals(ConnectFailure.STALLED, failure.failure());
      assertTrue(failure.getMessage().contains("the status"), failure.getMessage());
    }
  }

  /** Linux does not answer while a backlog is full, like a host that is out of range. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void aSilentHostIsNotOnlyBlamedOnFirewalls() throws IOException {
    try (TestNode node = TestNode.start(US, o -> o.connectTimeout(BRIEF));
        ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket first = new Socket(full.getInetAddress(), full.getLocalPort());
        Socket second = new Socket(full.getInetAddress(), full.getLocalPort())) {
      assertTrue(first.isConnected() && second.isConnected());
      node.ports.put(PEER, full.getLocalPort());
      String why = Await.failure(node.endpoint.connect(PEER)).getMessage();
      assertTrue(why.contains("out of range"), why);
    }
  }

  @Test
  void dialTimesOutIfTheResolverNeverCompletes() {
    try (TestNode node =
        TestNode.startWithResolver(
            US,
            name -> new CompletableFuture<>(),
            o -> o.connectTimeout(BRIEF).handshakeTimeout(BRIEF))) {
      assertEquals(ConnectFailure.TIMEOUT, Await.failure(node.endpoint.connect(PEER)).failure());
    }
  }

  @Test
  void garbageClosesOnlyItsOwnSocket() throws IOException {
    try (TestNode node = TestNode.start(US)) {
      for (int i = 0; i < 300; i++) {
        try (RawPeer garbage = RawPeer.dial(node).sendHex("474554202f20485454502f312e310d0a")) {
          garbage.expectClosed();
        }
      }
      try (RawPeer peer = RawPeer.connect(node, PEER)) {
        node.handler.awaitEvents("connected " + PEER);
      }
    }
  }

  /**
   * A frame that is too large, one with atom cache references, a control message that is not a
   * tuple or not a term, and an unknown frame type.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "00000401",
        "00000004 83440100",
        "00000004 70836101",
        "00000002 7083",
        "00000001 01"
      })
  void malformedFrameClosesTheConnection(String frame) throws IOException {
    try (TestNode node = TestNode.start(US, o -> o.maxFrameBytes(1_024));
        RawPeer peer = RawPeer.connect(node, PEER)) {
      peer.sendHex("00000004 70836800").sendHex(frame).expectClosed();
      node.handler.awaitEvents("connected " + PEER, "closed " + PEER + " PROTOCOL_ERROR");
      assertEquals(1, node.handler.messages.size());
      assertNull(node.endpoint.connection(PEER));
    }
  }

  /**
   * Payloads that are not valid terms, with and without a distribution header, and a list with more
   * elements than bytes.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "00000006 70836800 83ff",
        "00000006 834400 6800 ff",
        "0000000b 70836800 83 6c ffffffff 6a",
      })
  void undecodablePayloadLosesOnlyItsMessage(String frame) throws IOException {
    try (TestNode node = TestNode.start(US);
        RawPeer peer = RawPeer.connect(node, PEER)) {
      peer.sendHex("00000004 70836800").sendHex(frame).sendHex("00000004 70836800");
      Await.until("the next message arrives", () -> node.handler.messages.size() == 2);
      assertEquals(List.of(TupleTerm.EMPTY), node.handler.lost);
      assertEquals(List.of("connected " + PEER), node.handler.events);
    }
  }

  @Test
  void tooLargeFrameIsRefusedBeforeItIsSent() {
    try (TestNode a = TestNode.start(US, o -> o.maxFrameBytes(1_024));
        TestNode b = TestNode.start(PEER)) {
      Connection connection = a.connect(b);
      TupleTerm control = TupleTerm.of(Atom.OK);
      a.onLoop(() -> {
        assertThrows(
            IllegalArgumentException.class,
            () -> connection.send(control, BinaryTerm.wrap(new byte[1_024])));
        assertTrue(connection.send(control));
      });
      Await.until("the next one arrives", () -> b.handler.messages.size() == 1);
    }
  }

  @Test
  void largeFrameArrivesComplete() {
    byte[] content = new byte[10_000_000];
    content[9_999_999] = 7;
    try (TestNode a = TestNode.start(US);
        TestNode b = TestNode.start(PEER)) {
      Connection connection = a.connect(b);
      a.onLoop(() -> connection.send(TupleTerm.of(Atom.OK), BinaryTerm.wrap(content)));
      Await.until("the message arrives", () -> b.handler.messages.size() == 1);
      assertEquals(BinaryTerm.wrap(content), b.handler.messages.get(0).payload());
    }
  }

  /** Large messages are decoded on another thread. */
  @Test
  void largeMessagesKeepTheirOrder() {
    try (TestNode a = TestNode.start(US);
        TestNode b = TestNode.start(PEER)) {
      Connection connection = a.connect(b);
      TupleTerm control = TupleTerm.of(Atom.OK);
      List<Term> sent = new ArrayList<>();
      a.onLoop(() -> {
        for (int i = 0; i < 50; i++) {
          Term next = i % 3 == 0 ? large(i) : IntegerTerm.of(i);
          sent.add(next);
          connection.send(control, next);
        }
      });
      Await.until("all arrive", () -> b.handler.messages.size() == 50);
      assertEquals(sent, b.handler.messages.stream().map(m -> m.payload()).toList());
    }
  }

  private static Term large(int number) {
    return new ListTerm(Collections.nCopies(LargeTerms.LARGE_BYTES, IntegerTerm.of(number)));
  }

  @Test
  void undecodableLargePayloadLosesOnlyItsMessage() throws IOException {
    String rubbish = "ff".repeat(LargeTerms.LARGE_BYTES + 1);
    String length = String.format("%08x", 4 + rubbish.length() / 2);
    try (TestNode node = TestNode.start(US);
        RawPeer peer = RawPeer.connect(node, PEER)) {
      peer.sendHex(length + "70836800" + rubbish + "00000004 70836800");
      Await.until("the next message arrives", () -> node.handler.messages.size() == 1);
      assertEquals(List.of(TupleTerm.EMPTY), node.handler.lost);
    }
  }

  @Test
  void incompleteMessagesOfAllPeersHaveALimit() throws IOException {
    try (TestNode node =
            TestNode.start(US, o -> o.maxFrameBytes(500_000).maxUnfinishedBytes(900_000));
        RawPeer one = RawPeer.connect(node, PEER);
        RawPeer two = RawPeer.connect(node, "q@127.0.0.1");
        RawPeer three = RawPeer.connect(node, "r@127.0.0.1")) {
      for (RawPeer peer : List.of(one, two, three)) {
        sendUnfinished(peer, 350_000);
        int all = node.handler.messages.size();
        peer.sendHex("00000004 70836800");
        Await.until("the connection still works", () -> node.handler.messages.size() > all);
      }
      assertEquals(1, node.handler.lost.size());
      assertEquals(3, node.handler.connected.size());
    }
  }

  /** Sends all fragments of a message except the last one. */
  private static void sendUnfinished(RawPeer peer, int bytes) throws IOException {
    int fragment = 50_000;
    String content = "00".repeat(fragment);
    int left = bytes / fragment;
    peer.sendHex(header(fragment + 21, "8345", left + 1) + "00" + "6800" + content);
    for (; left > 1; left--) {
      peer.sendHex(header(fragment + 18, "8346", left) + content);
    }
  }

  private static String header(int length, String kind, int fragment) {
    return "%08x%s%016x%016x".formatted(length, kind, 7, fragment);
  }

  @Test
  void unsentBytesOfAllPeersHaveALimit() throws IOException {
    try (TestNode node =
            TestNode.start(US, o -> o.waterMarks(1_000, 10_000).maxTotalPendingBytes(5_000_000));
        RawPeer one = RawPeer.connect(node, PEER);
        RawPeer two = RawPeer.connect(node, "q@127.0.0.1")) {
      node.handler.awaitEvents("connected " + PEER, "connected q@127.0.0.1");
      Connection reader = node.handler.connected.get(0);
      Connection stalled = node.handler.connected.get(1);
      TupleTerm control = TupleTerm.of(Atom.OK);
      node.onLoop(() -> {
        for (int i = 0;
            i < 10_000 && stalled.send(control, BinaryTerm.wrap(new byte[1_000]));
            i++) {
          reader.send(control);
        }
      });
      node.handler.awaitEvent("closed q@127.0.0.1 OVERFLOW");
      assertEquals(node.endpoint.connection(PEER), reader, "the other connection stays open");
      one.sendHex("00000000");
      two.close();
    }
  }

  @Test
  void closeAndResetAreDistinguished() throws IOException {
    try (TestNode node = TestNode.start(US)) {
      RawPeer.connect(node, PEER).close();
      node.handler.awaitEvents("connected " + PEER, "closed " + PEER + " REMOTE_CLOSED");
      RawPeer.connect(node, PEER).reset();
      node.handler.awaitEvent("closed " + PEER + " RESET");
    }
  }

  @Test
  void exceptionsFromTheHandlerDoNotCloseTheConnection() throws IOException {
    RecordingHandler broken =
        new RecordingHandler() {
          @Override
          public void connected(Connection connection) {
            super.connected(connection);
            throw new IllegalStateException("in connected, on purpose");
          }

          @Override
          public void received(Connection connection, TupleTerm control, @Nullable Term payload) {
            super.received(connection, control, payload);
            throw new IllegalStateException("in received, on purpose");
          }
        };
    try (TestNode node = TestNode.startWithHandler(US, broken, o -> o);
        RawPeer peer = RawPeer.connect(node, PEER)) {
      peer.sendHex("00000004 70836800").sendHex("00000004 70836800");
      Await.until("both messages arrived", () -> broken.messages.size() == 2);
      assertEquals(List.of("connected " + PEER), broken.events);
    }
  }

  @Test
  void errorForAValueOutOfRangeNamesTheOption() {
    DefaultEventLoop loop = new DefaultEventLoop();
    try {
      List<Consumer<DistEndpointBuilder>> mistakes =
          List.of(
              o -> o.creation(0),
              o -> o.creation(1L << 32),
              o -> o.connectTimeout(Duration.ZERO),
              o -> o.tickTime(Duration.ofDays(2)),
              o -> o.maxFrameBytes(0),
              o -> o.maxHandshakes(0),
              o -> o.maxConnections(-1),
              o -> o.maxPendingBytes(0),
              o -> o.waterMarks(2, 1),
              o -> o.maxPendingBytes(10).waterMarks(1, 11).build());
      for (Consumer<DistEndpointBuilder> mistake : mistakes) {
        DistEndpointBuilder builder =
            DistEndpoint.builder(
                NodeName.parse(US), TestNode.COOKIE, node -> null, loop, new RecordingHandler());
        String message =
            assertThrows(IllegalArgumentException.class, () -> mistake.accept(builder))
                .getMessage();
        assertTrue(message.matches(".+ is .+, got .+"), message);
      }
    } finally {
      loop.shutdownGracefully();
    }
  }
}
