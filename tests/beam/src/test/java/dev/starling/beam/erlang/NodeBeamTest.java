package dev.starling.beam.erlang;

import static dev.starling.beam.support.ErlNodes.COOKIE;
import static dev.starling.beam.support.ErlNodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.EpmdEntry;
import dev.starling.beam.support.ErlNodes;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.epmd.EpmdPolicy;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.support.Ports;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how a stock {@code erl} and a Starling node see each other start and stop. */
@Tag("full")
class NodeBeamTest {
  private static final String ERL = "erl@127.0.0.1";
  private static final String SELF = "us@127.0.0.1";
  private static final Duration SOON = Duration.ofSeconds(10);

  private Epmd epmd;
  private Beam beam;
  private final ErlNodes.Recorder recorder = new ErlNodes.Recorder();

  @BeforeEach
  void start() throws Exception {
    epmd = Epmd.start();
    beam = Beam.start(ERL, COOKIE, epmd.port());
  }

  @AfterEach
  void stop() {
    beam.close();
    epmd.close();
  }

  private ErlNode node() throws Exception {
    ErlNode node = ErlNodes.builder(SELF, epmd.port()).build();
    node.addListener(recorder);
    return get(node.start());
  }

  @Test
  void pingFromErlangConnectsAVisibleNode() throws Exception {
    try (ErlNode node = node()) {
      assertEquals("pong", beam.eval("net_adm:ping('us@127.0.0.1')"));
      assertEquals("['us@127.0.0.1']", beam.eval("nodes()"));
      assertEquals("[]", beam.eval("nodes(hidden)"));
      List<PeerInfo> peers = node.nodes();
      assertEquals(1, peers.size());
      assertEquals(ERL, peers.get(0).node());
      assertTrue(peers.get(0).visible());
      assertFalse(peers.get(0).dialed());
      assertEquals("{ok,[{\"erl\"", beam.eval("erl_epmd:names()").substring(0, 11));
    }
  }

  @Test
  void pingToErlangMeasuresTheRoundTrip() throws Exception {
    try (ErlNode node = node()) {
      assertEquals(ERL, get(node.connect(ERL)).node());
      Duration roundTrip = get(node.ping(ERL, SOON));
      assertTrue(roundTrip.toNanos() > 0);
      assertTrue(roundTrip.compareTo(SOON) < 0);
    }
  }

  @Test
  void hiddenNodeAnswersButIsNotListed() throws Exception {
    try (ErlNode node = get(ErlNodes.builder(SELF, epmd.port()).hidden(true).build().start())) {
      assertEquals("pong", beam.eval("net_adm:ping('us@127.0.0.1')"));
      assertEquals("[]", beam.eval("nodes()"));
      assertEquals("['us@127.0.0.1']", beam.eval("nodes(hidden)"));
      assertFalse(node.nodes().get(0).visible());
    }
  }

  @Test
  void monitorNodesReportsConnectAndDisconnect() throws Exception {
    beam.eval("net_kernel:monitor_nodes(true)");
    try (ErlNode node = node()) {
      get(node.connect(ERL));
      assertEquals("{nodeup,'us@127.0.0.1'}", beam.eval("receive M1 -> M1 after 5000 -> no end"));
    }
    assertEquals("{nodedown,'us@127.0.0.1'}", beam.eval("receive M2 -> M2 after 5000 -> no end"));
    assertEquals("{ok,[\"erl\"]}", beam.eval("{ok,L} = erl_epmd:names(), {ok,[N || {N,_} <- L]}"));

    try (ErlNode again = node()) {
      get(again.connect(ERL));
      assertEquals("{nodeup,'us@127.0.0.1'}", beam.eval("receive M3 -> M3 after 5000 -> no end"));
      assertEquals(true, get(again.disconnect(ERL)));
      assertEquals("{nodedown,'us@127.0.0.1'}", beam.eval("receive M4 -> M4 after 5000 -> no end"));
      assertEquals(false, get(again.disconnect(ERL)));
    }
    assertEquals(
        List.of("up " + ERL, "down " + ERL + " LOCAL", "up " + ERL, "down " + ERL + " LOCAL"),
        recorder.events);
  }

  @Test
  void disconnectByErlangIsReported() throws Exception {
    try (ErlNode node = node()) {
      get(node.connect(ERL));
      assertEquals("true", beam.eval("erlang:disconnect_node('us@127.0.0.1')"));
      Await.until("the disconnect is reported", SOON, () -> recorder.events.size() == 2);
      assertEquals("up " + ERL, recorder.events.get(0));
      // The reason depends on whether Erlang had read everything.
      String down = recorder.events.get(1);
      assertTrue(down.matches("down " + ERL + " (REMOTE_CLOSED|RESET)"), down);
      assertTrue(node.nodes().isEmpty());
    }
  }

  @Test
  void nodeWithoutEpmdHasAFixedPort() throws Exception {
    int port = Ports.free();
    try (ErlNode node =
        get(
            ErlNode.builder(SELF, Cookie.of(COOKIE))
                .epmd(EpmdPolicy.NONE)
                .distPort(port)
                .build()
                .start())) {
      assertEquals(port, node.port());
      // EPMD lists the fixed port under this name, as {@code erl_epmd} would find it.
      try (EpmdEntry entry = EpmdEntry.register(epmd.port(), "us", port, false)) {
        assertEquals("pong", beam.eval("net_adm:ping('us@127.0.0.1')"));
      }
    }
  }

  @Test
  void ignoresUnknownNamesAndUnexpectedMessages() throws Exception {
    try (ErlNode node = node()) {
      get(node.connect(ERL));
      beam.eval("{nobody, 'us@127.0.0.1'} ! hello");
      beam.eval("gen_server:cast({nobody, 'us@127.0.0.1'}, hello)");
      beam.eval("{net_kernel, 'us@127.0.0.1'} ! {odd, make_ref(), fun() -> ok end}");
      beam.eval("{rex, 'us@127.0.0.1'} ! [improper | list]");
      beam.eval("group_leader() ! ok, {logger, 'us@127.0.0.1'} ! <<1:3>>");
      assertEquals("pong", beam.eval("net_adm:ping('us@127.0.0.1')"));
      assertEquals(1, node.nodes().size());
      assertEquals(0, node.stats().malformedOperations());
      assertEquals(0, node.stats().unknownOperations());
    }
  }
}
