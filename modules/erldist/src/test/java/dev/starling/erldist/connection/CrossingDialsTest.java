package dev.starling.erldist.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests two nodes that dial each other at the same time. A scripted peer covers each case step by
 * step; two endpoints cover random timings.
 */
class CrossingDialsTest {
  private static final String US = "m@127.0.0.1";
  private static final String LESSER = "a@127.0.0.1";
  private static final String GREATER = "z@127.0.0.1";

  @Test
  void dialOfTheGreaterNameWins() throws IOException {
    try (TestNode node = TestNode.start(US);
        ServerSocket listener = listener();
        RawPeer dialed = dialedBy(node, listener, GREATER);
        RawPeer dialing = RawPeer.dial(node)) {
      CompletionStage<Connection> dial = node.endpoint.connect(GREATER);
      dialing.sendName(GREATER, 1).expectStatus("ok_simultaneous");
      dialing.finishDialing();
      dialed.expectClosed();
      assertFalse(Await.result(dial).peer().dialed());
      assertEquals(List.of("connected " + GREATER), node.handler.events);
    }
  }

  @Test
  void dialOfTheLesserNameIsRefused() throws IOException {
    try (TestNode node = TestNode.start(US);
        ServerSocket listener = listener();
        RawPeer dialed = dialedBy(node, listener, LESSER);
        RawPeer dialing = RawPeer.dial(node)) {
      CompletionStage<Connection> dial = node.endpoint.connect(LESSER);
      dialing.sendName(LESSER, 1).expectStatus("nok");
      dialing.expectClosed();
      dialed.sendStatus("ok_simultaneous").finishAccepting(LESSER);
      assertTrue(Await.result(dial).peer().dialed());
      assertEquals(List.of("connected " + LESSER), node.handler.events);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {LESSER, GREATER})
  void dialThatThePeerDoesNotKnowYieldsToItsDial(String name) throws IOException {
    try (TestNode node = nodeThatResolvesNothing();
        RawPeer dialing = RawPeer.dial(node)) {
      CompletionStage<Connection> dial = node.endpoint.connect(name);
      dialing.sendName(name, 1).expectStatus("ok");
      dialing.finishDialing();
      assertEquals(name, Await.result(dial).peer().node());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {LESSER, GREATER})
  void dialWaitsForAnInboundHandshakeInProgress(String name) throws IOException {
    try (TestNode node = TestNode.start(US);
        RawPeer dialing = RawPeer.dial(node)) {
      dialing.sendName(name, 1).expectStatus("ok");
      CompletionStage<Connection> dial = node.endpoint.connect(name);
      dialing.finishDialing();
      assertFalse(Await.result(dial).peer().dialed());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {LESSER, GREATER})
  void dialContinuesWhenTheInboundHandshakeFails(String name) throws IOException {
    try (TestNode node = TestNode.start(US);
        ServerSocket listener = listener();
        RawPeer dialing = RawPeer.dial(node)) {
      node.ports.put(name, listener.getLocalPort());
      dialing.sendName(name, 1).expectStatus("ok");
      CompletionStage<Connection> dial = node.endpoint.connect(name);
      dialing.sendReply(dialing.readChallenge(), "crumbs");
      dialing.expectClosed();
      try (RawPeer dialed = RawPeer.accept(listener)) {
        assertEquals(US, dialed.readName());
        dialed.sendStatus("ok").finishAccepting(name);
        assertTrue(Await.result(dial).peer().dialed());
      }
    }
  }

  /** Anyone can repeatedly start handshakes under any name and then stay silent. */
  @ParameterizedTest
  @ValueSource(strings = {LESSER, GREATER})
  @Tag("slow")
  void silentHandshakesUnderThePeersNameDoNotBlockTheDial(String name) throws IOException {
    try (TestNode node = TestNode.start(US);
        ServerSocket listener = listener();
        RawPeer before = RawPeer.dial(node).sendName(name, 1)) {
      before.expectStatus("ok");
      node.ports.put(name, listener.getLocalPort());
      CompletionStage<Connection> dial = node.endpoint.connect(name);
      try (RawPeer dialed = RawPeer.accept(listener);
          RawPeer meanwhile = RawPeer.dial(node)) {
        assertEquals(US, dialed.readName());
        meanwhile.sendName(name, 2);
        dialed.sendStatus("ok").finishAccepting(name);
        assertTrue(Await.result(dial).peer().dialed());
      }
    }
  }

  @Test
  void afterNokTheDialWaitsForThePeersConnection() throws IOException {
    try (TestNode node = TestNode.start(US);
        ServerSocket listener = listener();
        RawPeer dialed = dialedBy(node, listener, GREATER)) {
      CompletionStage<Connection> dial = node.endpoint.connect(GREATER);
      dialed.sendStatus("nok").expectClosed();
      try (RawPeer dialing = RawPeer.connect(node, GREATER)) {
        assertSame(Await.result(dial), node.handler.connected.get(0));
      }
    }
  }

  @Test
  void afterNokTheDialFailsWithoutThePeersConnection() throws IOException {
    Duration brief = Duration.ofMillis(150);
    try (TestNode node = TestNode.start(US, o -> o.connectTimeout(brief).handshakeTimeout(brief));
        ServerSocket listener = listener();
        RawPeer dialed = dialedBy(node, listener, GREATER)) {
      CompletionStage<Connection> dial = node.endpoint.connect(GREATER);
      dialed.sendStatus("nok");
      assertEquals(ConnectFailure.ALREADY_CONNECTED, Await.failure(dial).failure());
    }
  }

  /** Covers both orders, so that each endpoint has the greater name once. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  @Tag("full")
  void twoEndpointsThatDialEachOtherGetOneConnection(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    String second = seed == 1 ? LESSER : GREATER;
    try (TestNode a = TestNode.start(US);
        TestNode b = TestNode.start(second)) {
      a.knows(b);
      b.knows(a);
      for (int round = 0; round < 300; round++) {
        CompletionStage<Connection> fromA = a.endpoint.connect(b.name);
        // A dial takes about this long, so the second dial can fall into any phase of the first.
        LockSupport.parkNanos(random.nextLong(1_500_000));
        CompletionStage<Connection> fromB = b.endpoint.connect(a.name);
        Connection atA = Await.result(fromA);
        Connection atB = Await.result(fromB);
        assertEquals(atA.peer().dialed(), !atB.peer().dialed(), "round " + round);
        assertSame(atA, a.endpoint.connection(b.name), "round " + round);
        Await.result(a.endpoint.disconnect(b.name));
        int expected = 2 * (round + 1);
        Await.until("all connections are closed", () -> b.handler.events.size() == expected);
        assertEquals(expected, a.handler.events.size(), "one connection in round " + round);
      }
    }
  }

  /** Starts a dial from {@code node} to {@code name}, accepts its socket and reads its name. */
  private static RawPeer dialedBy(TestNode node, ServerSocket listener, String name)
      throws IOException {
    node.ports.put(name, listener.getLocalPort());
    var unused = node.endpoint.connect(name);
    RawPeer dialed = RawPeer.accept(listener);
    assertEquals(US, dialed.readName());
    return dialed;
  }

  private static ServerSocket listener() throws IOException {
    return new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
  }

  private static TestNode nodeThatResolvesNothing() {
    return TestNode.startWithResolver(
        US, node -> new CompletableFuture<InetSocketAddress>(), o -> o);
  }
}
