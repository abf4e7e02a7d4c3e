package dev.starling.beam.erlang;

import static dev.starling.beam.erlang.GlobalCluster.ALL_VISIBLE;
import static dev.starling.beam.erlang.GlobalCluster.BEAM_ONLY;
import static dev.starling.beam.support.ErlNodes.COOKIE;
import static dev.starling.beam.support.ErlNodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.EpmdEntry;
import dev.starling.beam.support.ErlNodes;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.beam.support.TcpProxy;
import dev.starling.erldist.epmd.EpmdPolicy;
import dev.starling.erldist.epmd.FixedPorts;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.ErlNodeBuilder;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A visible and a hidden Starling node start, stop, die, stall and lose single links, while three
 * Erlang nodes with default settings use {@code global} and {@code pg}. After each event, all calls
 * on the Erlang nodes must return, the three must still be connected, and nothing may be logged.
 */
@Tag("full")
class GlobalChurnBeamTest {
  private static final int CYCLES = Boolean.getBoolean("starling.long") ? 10 : 1;

  private static final String VISIBLE = "visible@127.0.0.1";
  private static final String HIDDEN = "hidden@127.0.0.1";

  private static Epmd epmd;
  private static GlobalCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    epmd = Epmd.start();
    cluster = new GlobalCluster(COOKIE, epmd.port());
  }

  @AfterAll
  static void stop() {
    cluster.close();
    epmd.close();
  }

  @AfterEach
  void checkTheErlangNodes() throws Exception {
    cluster.awaitPeers(List.of(), List.of());
    cluster.work(ALL_VISIBLE);
    cluster.assertUndisturbed();
  }

  @Test
  void nodesThatStartAndLeave() throws Exception {
    for (int i = 0; i < CYCLES; i++) {
      try (ErlNode visible = started(ErlNodes.builder(VISIBLE, epmd.port()));
          ErlNode hidden = started(ErlNodes.builder(HIDDEN, epmd.port()).hidden(true))) {
        cluster.workWhile(
            ALL_VISIBLE,
            () -> {
              connectToAll(visible);
              connectToAll(hidden);
            });
        cluster.awaitPeers(List.of(VISIBLE), List.of(HIDDEN));
        cluster.workWhile(
            ALL_VISIBLE,
            () -> {
              visible.close();
              hidden.close();
            });
      }
      cluster.awaitPeers(List.of(), List.of());
      cluster.assertUndisturbed();
    }
  }

  @Test
  void linksThatEitherSideDisconnects() throws Exception {
    try (ErlNode visible = started(ErlNodes.builder(VISIBLE, epmd.port()));
        ErlNode hidden = started(ErlNodes.builder(HIDDEN, epmd.port()).hidden(true))) {
      cluster.connectTo(VISIBLE);
      cluster.connectTo(HIDDEN);
      for (int i = 0; i < CYCLES; i++) {
        int lost = i % 3;
        String name = GlobalCluster.NAMES.get(lost);
        // A lock on all visible nodes would reconnect the node that is just being disconnected.
        cluster.workWhile(
            BEAM_ONLY,
            () -> {
              get(visible.disconnect(name));
              get(hidden.disconnect(name));
            });
        assertDisconnectedFromOnly(lost);
        cluster.connectTo(VISIBLE);
        cluster.connectTo(HIDDEN);
        cluster.awaitPeers(List.of(VISIBLE), List.of(HIDDEN));

        cluster
            .beam(lost)
            .eval("[true, true] = [erlang:disconnect_node(N) || N <- " + starlingNodes() + "]");
        assertDisconnectedFromOnly(lost);
        get(visible.connect(name));
        get(hidden.connect(name));
        cluster.awaitPeers(List.of(VISIBLE), List.of(HIDDEN));
        cluster.work(ALL_VISIBLE);
      }
    }
  }

  @Test
  @Tag("long")
  void linksThatStallAndResumeOrBreak() throws Exception {
    try (TcpProxy proxy = TcpProxy.to(EpmdEntry.lookUp(epmd.port(), "a"));
        ErlNode visible = started(through(proxy, VISIBLE));
        ErlNode hidden = started(through(proxy, HIDDEN).hidden(true))) {
      for (int i = 0; i < CYCLES; i++) {
        connectToAll(visible);
        connectToAll(hidden);
        cluster.awaitPeers(List.of(VISIBLE), List.of(HIDDEN));
        // A sync waits for a Starling node until its first message arrives. The link must not stall
        // before that.
        cluster.work(ALL_VISIBLE);
        proxy.stall();
        cluster.startWaitingTransaction(0);
        cluster.work(BEAM_ONLY);
        boolean breaks = i % 2 == 0;
        if (breaks) {
          proxy.cut();
        } else {
          proxy.resume();
        }
        assertEquals("went_on", cluster.endOfWaitingTransaction(0));
        if (breaks) {
          assertDisconnectedFromOnly(0);
        }
        cluster.work(ALL_VISIBLE);
        cluster.assertUndisturbed();
      }
    }
  }

  @Test
  void processesThatAreKilled() throws Exception {
    for (int i = 0; i < CYCLES; i++) {
      boolean killHidden = i % 2 == 1;
      String killed = killHidden ? HIDDEN : VISIBLE;
      String other = killHidden ? VISIBLE : HIDDEN;
      try (ErlNode stays = started(ErlNodes.builder(other, epmd.port()).hidden(!killHidden));
          StarlingProcess dies = process(killed, killHidden)) {
        cluster.connectTo(killed);
        cluster.connectTo(other);
        cluster.awaitPeers(List.of(VISIBLE), List.of(HIDDEN));
        cluster.workWhile(ALL_VISIBLE, () -> dies.signal("-KILL"));
        cluster.awaitPeers(
            killHidden ? List.of(VISIBLE) : List.of(), killHidden ? List.of() : List.of(HIDDEN));
        cluster.work(ALL_VISIBLE);
        cluster.assertUndisturbed();
        assertEquals(GlobalCluster.NAMES.size(), stays.nodes().size());
      }
    }
  }

  @Test
  @Tag("long")
  void processesThatAreSuspended() throws Exception {
    try (StarlingProcess visible = process(VISIBLE, false);
        StarlingProcess hidden = process(HIDDEN, true)) {
      cluster.connectTo(VISIBLE);
      cluster.connectTo(HIDDEN);
      cluster.work(ALL_VISIBLE);
      for (int i = 0; i < CYCLES; i++) {
        StarlingProcess stopped = i % 2 == 0 ? visible : hidden;
        stopped.signal("-STOP");
        // A lock must wait for a suspended node, as for a suspended Erlang node; everything else
        // continues.
        cluster.startWaitingTransaction(i % 3);
        cluster.work(BEAM_ONLY);
        stopped.signal("-CONT");
        assertEquals("went_on", cluster.endOfWaitingTransaction(i % 3));
        cluster.awaitPeers(List.of(VISIBLE), List.of(HIDDEN));
        cluster.work(ALL_VISIBLE);
        cluster.assertUndisturbed();
      }
    }
  }

  /** Checks that only this Erlang node has lost the Starling nodes. */
  private static void assertDisconnectedFromOnly(int lost) throws Exception {
    for (boolean again : new boolean[] {false, true}) {
      for (int i = 0; i < GlobalCluster.NAMES.size(); i++) {
        cluster.awaitPeers(
            i, i == lost ? List.of() : List.of(VISIBLE), i == lost ? List.of() : List.of(HIDDEN));
      }
      // The reaction of the Erlang nodes to the loss is complete after one round of work.
      if (!again) {
        cluster.work(ALL_VISIBLE);
      }
    }
  }

  private static String starlingNodes() {
    return "['" + VISIBLE + "', '" + HIDDEN + "']";
  }

  private static ErlNode started(ErlNodeBuilder builder) throws Exception {
    return get(builder.build().start());
  }

  private static void connectToAll(ErlNode node) throws Exception {
    for (String name : GlobalCluster.NAMES) {
      get(node.connect(name));
    }
  }

  /**
   * Returns a node that connects to the first Erlang node through a proxy. It is not registered in
   * EPMD, so the others cannot dial it directly.
   */
  private static ErlNodeBuilder through(TcpProxy proxy, String name) throws IOException {
    Map<String, Integer> ports = new HashMap<>();
    for (String other : GlobalCluster.NAMES) {
      ports.put(other, EpmdEntry.lookUp(epmd.port(), other.substring(0, other.indexOf('@'))));
    }
    ports.put(GlobalCluster.NAMES.get(0), proxy.port());
    return ErlNodes.builder(name, epmd.port())
        .epmd(EpmdPolicy.NONE)
        .fixedPorts(FixedPorts.of(ports));
  }

  private static StarlingProcess process(String name, boolean hidden) throws IOException {
    String[] options =
        hidden
            ? new String[] {"--strategy", "none", "--hidden"}
            : new String[] {"--strategy", "none"};
    return StarlingProcess.start(name, COOKIE, epmd.port(), options);
  }
}
