package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.SwarmEvent;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an Erlang node keeps through a pause, and what Java learns of a lost connection. */
@Tag("full")
class ShortOutageBeamTest {
  private static final String COOKIE = "short-outage-test";
  private static final String ERLANG = "erl@127.0.0.1";
  private static final Duration SOON = Duration.ofSeconds(40);

  private static Swarm connect(Epmd epmd) {
    return connect(epmd, Swarm.builder());
  }

  private static Swarm connect(Epmd epmd, SwarmBuilder builder) {
    Swarm jvm = builder.name("jvm@127.0.0.1").cookie(COOKIE).epmdPort(epmd.port()).start();
    jvm.connect(ERLANG).toCompletableFuture().join();
    return jvm;
  }

  @Test
  void aPausedNodeIsNotDialedAndSeesNoNodedown() throws Exception {
    try (Epmd epmd = Epmd.start();
        Beam erlang = Beam.start(ERLANG, COOKIE, epmd.port());
        Swarm jvm = connect(epmd)) {
      List<NodeStatus> changes = new CopyOnWriteArrayList<>();
      jvm.monitor()
          .subscribe(event -> {
            if (event instanceof SwarmEvent.StatusChange change && change.from() != null) {
              changes.add(change.to());
            }
          });
      String socket = erlang.eval("erlang:system_info(dist_ctrl)");
      // Erlang numbers its ports in order, so a socket that it has accepted leaves a gap.
      String nextPort =
          "(fun({ok, P}) -> element(2, erlang:port_info(P, id)) end)(gen_udp:open(0, [{ip, loopback}]))";
      long first = Long.parseLong(erlang.eval(nextPort));
      long second = Long.parseLong(erlang.eval(nextPort));

      erlang.stop();
      Await.until(
          "several pings are lost",
          SOON,
          () -> jvm.monitor().all().stream().anyMatch(node -> node.loss() > 0.5));
      // With few answered pings, the loss is that high before the node is suspected.
      Await.until("it is suspected", SOON, () -> changes.contains(NodeStatus.SUSPECT));
      erlang.resume();
      Await.until("it is healthy again", SOON, () -> changes.contains(NodeStatus.HEALTHY));

      assertEquals(socket, erlang.eval("erlang:system_info(dist_ctrl)"));
      assertEquals(second - first, Long.parseLong(erlang.eval(nextPort)) - second);
    }
  }

  @Test
  void subscribersAreToldOfANodeThatNeverAnswersAgain() throws Exception {
    try (Epmd epmd = Epmd.start();
        Beam erlang = Beam.start(ERLANG, COOKIE, epmd.port());
        Swarm jvm = connect(epmd, Swarm.builder().downAfter(Duration.ofSeconds(6)))) {
      List<Long> counts = new CopyOnWriteArrayList<>();
      jvm.beam()
          .pubSub("Shop.PubSub")
          .subscribe("orders", order -> {}, gap -> counts.add(gap.count()));
      Await.until("it is a member", SOON, () -> !jvm.monitor().all().isEmpty());

      erlang.stop();
      try {
        Await.until("a gap of unknown size is reported", SOON, () -> counts.contains(0L));
      } finally {
        erlang.resume();
      }
    }
  }

  @Test
  void subscribersAreToldOfTheGapBetweenTwoConnections() throws Exception {
    try (Epmd epmd = Epmd.start();
        Beam erlang = Beam.start(ERLANG, COOKIE, epmd.port());
        Swarm jvm = connect(epmd)) {
      List<Long> counts = new CopyOnWriteArrayList<>();
      jvm.beam()
          .pubSub("Shop.PubSub")
          .subscribe("orders", order -> {}, gap -> counts.add(gap.count()));

      erlang.eval("erlang:disconnect_node('jvm@127.0.0.1'), net_adm:ping('jvm@127.0.0.1')");

      Await.until("a gap of unknown size is reported", SOON, () -> counts.contains(0L));
    }
  }
}
