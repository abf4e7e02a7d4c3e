package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests handshakes, ticks and simultaneous connection attempts with a real {@code erl}. */
class DistBeamTest {
  private static final String ERL = "m@127.0.0.1";
  private static final String COOKIE = "biscuit";
  private static final Duration BOUND = Duration.ofSeconds(15);

  private static Epmd epmd;
  private static Beam beam;

  @BeforeAll
  static void start() throws IOException {
    epmd = Epmd.start();
    beam = Beam.start(ERL, COOKIE, epmd.port(), "-kernel", "net_ticktime", "4");
  }

  @AfterAll
  static void end() {
    if (beam != null) {
      beam.close();
    }
    if (epmd != null) {
      epmd.close();
    }
  }

  @Test
  void visiblePeerAppearsInNodes() throws Exception {
    try (DistPeer peer = DistPeer.visible("visible@127.0.0.1", COOKIE, epmd.port())) {
      Connection connection = peer.connect(ERL);
      assertEquals(ERL, connection.peer().node());
      assertTrue(connection.peer().visible());
      assertTrue(connection.peer().creation() > 0);
      assertNodes("['visible@127.0.0.1']", "nodes()");
      assertEquals("[]", beam.eval("nodes(hidden)"));
      assertEquals("pong", beam.eval("net_adm:ping('visible@127.0.0.1')"));
    }
    assertNodes("[]", "nodes()");
  }

  @Test
  void hiddenPeerAppearsInHiddenNodes() throws Exception {
    try (DistPeer peer = DistPeer.hidden("shy@127.0.0.1", COOKIE, epmd.port())) {
      assertFalse(peer.connect(ERL).peer().visible());
      assertNodes("['shy@127.0.0.1']", "nodes(hidden)");
      assertEquals("[]", beam.eval("nodes()"));
    }
    assertNodes("[]", "nodes(hidden)");
  }

  @Test
  @Tag("smoke")
  void erlangNodeConnectsToThePeer() throws Exception {
    try (DistPeer peer = DistPeer.visible("dialed@127.0.0.1", COOKIE, epmd.port())) {
      assertEquals("true", beam.eval("net_kernel:connect_node('dialed@127.0.0.1')"));
      assertNodes("['dialed@127.0.0.1']", "nodes()");
      Await.until(
          "the connection is reported",
          BOUND,
          () -> peer.events.equals(List.of("connected " + ERL)));
      assertEquals("true", beam.eval("erlang:disconnect_node('dialed@127.0.0.1')"));
      Await.until("the close is reported", BOUND, () -> peer.events.size() == 2);
      assertClosedByErlang(peer.events.get(1));
    }
  }

  @Test
  void wrongCookieIsRefusedInBothDirections() throws Exception {
    try (DistPeer peer = DistPeer.visible("stranger@127.0.0.1", "crumbs", epmd.port())) {
      ExecutionException e = assertThrows(ExecutionException.class, () -> peer.connect(ERL));
      assertEquals(
          ConnectFailure.COOKIE_REJECTED,
          assertInstanceOf(ConnectException.class, e.getCause()).failure());
      assertEquals("false", beam.eval("net_kernel:connect_node('stranger@127.0.0.1')"));
      assertEquals(List.of(), peer.events);
    }
  }

  @Test
  void newIncarnationReplacesTheOldConnection() throws Exception {
    try (DistPeer old = DistPeer.visible("again@127.0.0.1", COOKIE, epmd.port());
        DistPeer restarted =
            DistPeer.with(
                "again@127.0.0.1", COOKIE, epmd.port(), options -> options.creation(78))) {
      old.connect(ERL);
      assertNodes("['again@127.0.0.1']", "nodes()");
      restarted.connect(ERL);
      Await.until("the old connection is closed", BOUND, () -> old.events.size() == 2);
      assertClosedByErlang(old.events.get(1));
      assertEquals("pong", beam.eval("net_adm:ping('again@127.0.0.1')"));
      assertTrue(restarted.isConnected(ERL));
    }
  }

  @Test
  void peerAcceptsAReconnectBeforeItNoticesTheDisconnect() throws Exception {
    try (DistPeer peer = DistPeer.visible("loop@127.0.0.1", COOKIE, epmd.port())) {
      for (int round = 0; round < 20; round++) {
        assertEquals(
            "true",
            beam.eval(
                "erlang:disconnect_node('loop@127.0.0.1'),"
                    + " net_kernel:connect_node('loop@127.0.0.1')"));
      }
      assertEquals("pong", beam.eval("net_adm:ping('loop@127.0.0.1')"));
      long ups = peer.events.stream().filter(e -> e.startsWith("connected")).count();
      long downs = peer.events.stream().filter(e -> e.startsWith("closed")).count();
      assertEquals(1, ups - downs, peer.events.toString());
    }
  }

  /** Covers a name before and one after that of the BEAM node: the greater name wins. */
  @ParameterizedTest
  @ValueSource(strings = {"a@127.0.0.1", "z@127.0.0.1"})
  void simultaneousDialsResultInOneConnection(String name) throws Exception {
    try (DistPeer peer = DistPeer.visible(name, COOKIE, epmd.port())) {
      for (int round = 0; round < 20; round++) {
        CompletionStage<Connection> ours;
        if (round % 2 == 0) {
          ours = peer.dial(ERL);
          assertEquals("true", beam.eval("net_kernel:connect_node('" + name + "')"));
        } else {
          beam.eval("spawn(fun() -> net_kernel:connect_node('" + name + "') end)");
          ours = peer.dial(ERL);
        }
        Connection connection = ours.toCompletableFuture().join();
        assertEquals(ERL, connection.peer().node());
        assertEquals("pong", beam.eval("net_adm:ping('" + name + "')"));
        assertTrue(peer.isConnected(ERL));
        beam.eval("erlang:disconnect_node('" + name + "')");
        Await.until("the connection is closed", BOUND, () -> !peer.isConnected(ERL));
      }
    }
  }

  @Test
  @Tag("full")
  void ticksKeepAnIdleConnectionOpen() throws Exception {
    try (DistPeer peer =
        DistPeer.with(
            "idle@127.0.0.1", COOKIE, epmd.port(), o -> o.tickTime(Duration.ofSeconds(4)))) {
      peer.connect(ERL);
      assertNodes("['idle@127.0.0.1']", "nodes()");
      beam.eval(
          "Received = fun() -> [{_, Port}] = erlang:system_info(dist_ctrl),"
              + " {ok, [{recv_cnt, N}]} = inet:getstat(Port, [recv_cnt]), N end");
      beam.eval("Before = Received()");
      // Ticks are sent every second. A silent peer would be dropped long before the seventh.
      Await.until(
          "seven ticks arrived", BOUND, () -> beam.eval("Received() - Before >= 7").equals("true"));
      assertEquals(List.of("connected " + ERL), peer.events);
      assertEquals("['idle@127.0.0.1']", beam.eval("nodes()"));
    }
  }

  @Test
  void suspendedNodeTimesOutAndKilledNodeIsNoticedAtOnce() throws Exception {
    String mortal = "mortal@127.0.0.1";
    try (DistPeer peer =
        DistPeer.with(
            "watcher@127.0.0.1", COOKIE, epmd.port(), o -> o.tickTime(Duration.ofSeconds(4)))) {
      try (Beam stopped = Beam.start(mortal, COOKIE, epmd.port())) {
        peer.connect(mortal);
        stopped.stop();
        Await.until(
            "the tick timeout closes the connection",
            BOUND,
            () -> peer.events.contains("closed " + mortal + " TICK_TIMEOUT"));
        stopped.kill9();
      }
      peer.events.clear();
      try (Beam killed = Beam.start(mortal, COOKIE, epmd.port())) {
        peer.connect(mortal);
        killed.kill9();
        Await.until(
            "the end of the process is noticed",
            Duration.ofMillis(100),
            () ->
                peer.events.size() == 2
                    && peer.events.get(1).startsWith("closed " + mortal + " RE"));
      }
    }
  }

  private static void assertClosedByErlang(String event) {
    // The reason depends on whether Erlang had read everything.
    assertTrue(event.matches("closed " + ERL + " (REMOTE_CLOSED|RESET)"), event);
  }

  private static void assertNodes(String expected, String expression) {
    Await.until(
        expression + " is " + expected, BOUND, () -> beam.eval(expression).equals(expected));
  }
}
