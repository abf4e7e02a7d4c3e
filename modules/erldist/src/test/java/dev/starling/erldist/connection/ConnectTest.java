package dev.starling.erldist.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.endpoint.DistEndpoint;
import dev.starling.erldist.support.Ports;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.TupleTerm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests how two endpoints connect and disconnect over loopback. */
class ConnectTest {
  @Test
  void connectedNodesExchangeMessages() {
    try (TestNode a = TestNode.start("a@127.0.0.1", options -> options.creation(7));
        TestNode b = TestNode.start("b@127.0.0.1", options -> options.creation(0xffff_fffeL))) {
      Connection toB = a.connect(b);
      b.handler.awaitEvents("connected a@127.0.0.1");
      Connection toA = b.handler.connected.get(0);

      assertEquals("b@127.0.0.1", toB.peer().node());
      assertEquals(0xffff_fffeL, toB.peer().creation());
      assertEquals(b.endpoint.port(), toB.peer().address().getPort());
      assertTrue(toB.peer().dialed());
      assertTrue(toB.peer().visible());
      assertEquals("a@127.0.0.1", toA.peer().node());
      assertEquals(7, toA.peer().creation());
      assertFalse(toA.peer().dialed());
      assertEquals(0xd07cf5fbdL, toA.peer().flags());

      TupleTerm control = TupleTerm.of(IntegerTerm.of(6), Atom.of("x"));
      a.onLoop(() -> {
        assertTrue(toB.send(control));
        assertTrue(toB.send(control, Atom.of("payload")));
      });
      Await.until("both messages arrived", () -> b.handler.messages.size() == 2);
      assertEquals(
          List.of(
              new RecordingHandler.Message(toA, control, null),
              new RecordingHandler.Message(toA, control, Atom.of("payload"))),
          b.handler.messages);
    }
  }

  @Test
  void secondConnectReturnsTheSameConnection() {
    try (TestNode a = TestNode.start("a@127.0.0.1");
        TestNode b = TestNode.start("b@127.0.0.1")) {
      a.knows(b);
      CompletionStage<Connection> first = a.endpoint.connect(b.name);
      CompletionStage<Connection> joined = a.endpoint.connect(b.name);
      assertSame(Await.result(first), Await.result(joined));
      assertSame(Await.result(first), Await.result(a.endpoint.connect(b.name)));
      assertSame(Await.result(first), a.endpoint.connection(b.name));
      assertEquals(List.of("connected b@127.0.0.1"), a.handler.events);
    }
  }

  @Test
  void disconnectClosesOnBothSides() {
    try (TestNode a = TestNode.start("a@127.0.0.1");
        TestNode b = TestNode.start("b@127.0.0.1")) {
      Connection connection = a.connect(b);
      b.handler.awaitEvent("connected a@127.0.0.1");
      assertTrue(Await.result(a.endpoint.disconnect(b.name)));
      a.handler.awaitEvents("connected b@127.0.0.1", "closed b@127.0.0.1 LOCAL");
      b.handler.awaitEvents("connected a@127.0.0.1", "closed a@127.0.0.1 REMOTE_CLOSED");
      assertNull(a.endpoint.connection(b.name));
      assertFalse(Await.result(a.endpoint.disconnect(b.name)));
      a.onLoop(() -> assertFalse(connection.send(TupleTerm.of(Atom.OK))));
    }
  }

  @Test
  void messagesSentBeforeCloseArrive() {
    try (TestNode a = TestNode.start("a@127.0.0.1");
        TestNode b = TestNode.start("b@127.0.0.1")) {
      Connection connection = a.connect(b);
      a.onLoop(() -> {
        connection.send(TupleTerm.of(Atom.of("bye")));
        connection.close();
      });
      b.handler.awaitEvent("closed a@127.0.0.1 REMOTE_CLOSED");
      assertEquals(1, b.handler.messages.size());
    }
  }

  @Test
  void oneHiddenNodeMakesBothSidesInvisible() {
    try (TestNode a = TestNode.start("a@127.0.0.1", options -> options.hidden(true));
        TestNode b = TestNode.start("b@127.0.0.1")) {
      assertFalse(a.connect(b).peer().visible());
      b.handler.awaitEvent("connected a@127.0.0.1");
      assertFalse(b.handler.connected.get(0).peer().visible());
      assertEquals(0xd07cf5fbcL, b.handler.connected.get(0).peer().flags());
    }
  }

  @Test
  void wrongCookieIsRefusedAndOthersCanConnect() {
    try (TestNode a = TestNode.startWithCookie("a@127.0.0.1", "other");
        TestNode b = TestNode.start("b@127.0.0.1");
        TestNode c = TestNode.start("c@127.0.0.1")) {
      ConnectException failure = Await.failure(a.knows(b).endpoint.connect(b.name));
      assertEquals(ConnectFailure.COOKIE_REJECTED, failure.failure());
      assertEquals(b.name + ": " + failure.reason(), failure.getMessage());
      c.connect(b);
      b.handler.awaitEvents("connected c@127.0.0.1");
      assertEquals(List.of(), a.handler.events);
    }
  }

  @Test
  void aPeerThatEndsJustBeforeItsAcknowledgementIsNotBlamedForItsCookie() throws IOException {
    try (TestNode a = TestNode.start("a@127.0.0.1");
        TestNode b = TestNode.start("b@127.0.0.1")) {
      CompletionStage<Connection> dial;
      Socket caller;
      try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        a.ports.put(b.name, port.getLocalPort());
        dial = a.endpoint.connect(b.name);
        caller = port.accept();
      }
      try (caller;
          Socket callee = new Socket(InetAddress.getLoopbackAddress(), b.endpoint.port())) {
        passMessage(caller, callee); // The name.
        passMessage(callee, caller); // The status.
        passMessage(callee, caller); // The challenge.
        assertTrue(caller.getInputStream().read() >= 0, "the reply");
      }
      assertEquals(ConnectFailure.REFUSED, Await.failure(dial).failure());
    }
  }

  private static void passMessage(Socket from, Socket to) throws IOException {
    byte[] length = from.getInputStream().readNBytes(2);
    to.getOutputStream().write(length);
    to.getOutputStream()
        .write(from.getInputStream().readNBytes(ByteBuffer.wrap(length).getShort()));
  }

  @Test
  void differentNodeAtTheAddressFailsTheDial() {
    try (TestNode a = TestNode.start("a@127.0.0.1");
        TestNode b = TestNode.start("b@127.0.0.1")) {
      a.ports.put("x@127.0.0.1", b.endpoint.port());
      ConnectException failure = Await.failure(a.endpoint.connect("x@127.0.0.1"));
      assertEquals(ConnectFailure.WRONG_NODE, failure.failure());
      assertTrue(failure.reason().contains("b@127.0.0.1"), failure.reason());
      assertEquals("x@127.0.0.1: " + failure.reason(), failure.getMessage());
    }
  }

  @Test
  void failuresBeforeTheHandshakeAreDistinguished() throws IOException {
    try (TestNode a = TestNode.start("a@127.0.0.1")) {
      assertEquals(
          ConnectFailure.NOT_IN_EPMD, Await.failure(a.endpoint.connect("x@127.0.0.1")).failure());
      int free;
      free = Ports.free();
      a.ports.put("y@127.0.0.1", free);
      assertEquals(
          ConnectFailure.REFUSED, Await.failure(a.endpoint.connect("y@127.0.0.1")).failure());
      String refusal = Await.failure(a.endpoint.connectAt("127.0.0.1:" + free)).toString();
      assertTrue(refusal.endsWith(" 127.0.0.1:" + free + " refused the connection"), refusal);
      assertEquals(ConnectFailure.LOCAL, Await.failure(a.endpoint.connect(a.name)).failure());
      assertEquals(
          ConnectFailure.UNREACHABLE, Await.failure(a.endpoint.connect("no name")).failure());
    }
  }

  @Test
  void resolverFailureFailsTheDial() {
    NodeResolver resolver =
        node -> {
          if (node.startsWith("throws")) {
            throw new IllegalStateException("on purpose");
          }
          return CompletableFuture.completedFuture(
              InetSocketAddress.createUnresolved("nowhere.invalid", 1));
        };
    try (TestNode a = TestNode.startWithResolver("a@127.0.0.1", resolver, o -> o)) {
      for (String node : List.of("throws@nowhere", "x@nowhere")) {
        assertEquals(ConnectFailure.UNREACHABLE, Await.failure(a.endpoint.connect(node)).failure());
      }
    }
  }

  @Test
  void wrongGuessesAreFollowedByALookup() {
    try (TestNode b = TestNode.start("b@127.0.0.1");
        TestNode other = TestNode.start("other@127.0.0.1")) {
      int closedPort = 1;
      for (int guessed : List.of(closedPort, other.endpoint.port(), b.endpoint.port())) {
        AtomicInteger lookups = new AtomicInteger();
        NodeResolver resolver =
            new NodeResolver() {
              @Override
              public InetSocketAddress guess(String node) {
                return TestNode.loopback(guessed);
              }

              @Override
              public CompletableFuture<InetSocketAddress> resolve(String node) {
                lookups.incrementAndGet();
                return CompletableFuture.completedFuture(TestNode.loopback(b.endpoint.port()));
              }
            };
        try (TestNode a =
            TestNode.startWithResolver("a" + guessed + "@127.0.0.1", resolver, o -> o)) {
          assertEquals("b@127.0.0.1", a.connect(b).peer().node());
          assertEquals(guessed == b.endpoint.port() ? 0 : 1, lookups.get());
        }
      }
    }
  }

  @Test
  void endpointCanBeStartedOnlyOnce() {
    try (TestNode a = TestNode.start("a@127.0.0.1")) {
      assertThrows(IllegalStateException.class, a.endpoint::start);
    }
  }

  @Test
  void peerWithTheSameNameIsRefused() {
    try (TestNode a = TestNode.start("a@127.0.0.1");
        TestNode twin = TestNode.start("a@127.0.0.1")) {
      twin.ports.put("b@127.0.0.1", a.endpoint.port());
      ConnectException failure = Await.failure(twin.endpoint.connect("b@127.0.0.1"));
      assertEquals(ConnectFailure.NOT_ALLOWED, failure.failure());
    }
  }

  @Test
  void startFailsIfThePortIsTaken() {
    try (TestNode a = TestNode.start("a@127.0.0.1")) {
      DistEndpoint second =
          DistEndpoint.builder(
                  NodeName.parse("b@127.0.0.1"),
                  TestNode.COOKIE,
                  node -> a.endpoint.connect(node).thenApply(c -> c.peer().address()),
                  a.eventLoop,
                  new RecordingHandler())
              .listenAddress(TestNode.loopback(a.endpoint.port()))
              .build();
      CompletionException e =
          assertThrows(
              CompletionException.class, () -> second.start().toCompletableFuture().join());
      assertTrue(
          e.getCause().getMessage().contains(Integer.toString(a.endpoint.port())),
          e.getCause().getMessage());
    }
  }

  @Test
  void closeEndsConnectionsAndTheListener() {
    TestNode b = TestNode.start("b@127.0.0.1");
    try (TestNode a = TestNode.start("a@127.0.0.1")) {
      a.connect(b);
      b.handler.awaitEvent("connected a@127.0.0.1");
      b.endpoint.close();
      assertEquals(List.of("connected a@127.0.0.1", "closed a@127.0.0.1 LOCAL"), b.handler.events);
      a.handler.awaitEvent("closed b@127.0.0.1 REMOTE_CLOSED");
      // The kernel may accept connections until the event loop has released the closed socket.
      Await.until(
          "the port is closed",
          () -> Await.failure(a.endpoint.connect(b.name)).failure() == ConnectFailure.REFUSED);
      assertEquals(ConnectFailure.LOCAL, Await.failure(b.endpoint.connect(a.name)).failure());
    } finally {
      b.close();
    }
  }
}
