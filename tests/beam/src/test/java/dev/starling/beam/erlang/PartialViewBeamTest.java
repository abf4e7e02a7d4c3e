package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.ErlNodes;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A swarm that is too large for a full mesh. Each node knows only one other at the start. */
class PartialViewBeamTest {
  private static final int NODES = 36;
  private static final Duration SOON = Duration.ofMinutes(2);
  private static final String COOKIE = "partial-view-test";
  private static final String SEED = "n0@127.0.0.1";

  private final List<Swarm> swarms = new ArrayList<>();

  @AfterEach
  void close() {
    swarms.parallelStream().forEach(Swarm::close);
  }

  @Test
  @Tag("long")
  void membersWithoutAConnectionWorkTogether() throws Exception {
    try (Epmd epmd = Epmd.start();
        Beam beam = Beam.start("beam@127.0.0.1", COOKIE, epmd.port());
        StarlingProcess process =
            StarlingProcess.start(
                "process@127.0.0.1", COOKIE, epmd.port(), "--strategy", "epmd", "--hosts", SEED)) {
      for (int i = 0; i < NODES; i++) {
        swarms.add(
            Swarm.builder()
                .name("n" + i + "@127.0.0.1")
                .cookie(COOKIE)
                .epmdPort(epmd.port())
                .discovery("epmd", Map.of("hosts", SEED))
                .start());
      }
      assertEquals("true", beam.eval("net_kernel:connect_node('" + SEED + "')"));
      awaitAll("see all others", swarm -> swarm.monitor().healthy().size() == NODES + 1);
      awaitAll("keep eight neighbors and the BEAM node", swarm -> connections(swarm) <= 9);
      Await.until(
          "the BEAM node is connected to all",
          SOON,
          () -> beam.eval("length(nodes())").equals(Integer.toString(NODES + 1)));

      exchangeMessagesAndData();

      process.signal("-STOP");
      awaitStatus(process, NodeStatus.SUSPECT);
      process.signal("-CONT");
      awaitStatus(process, NodeStatus.HEALTHY);
      process.signal("-KILL");
      awaitStatus(process, NodeStatus.DOWN);
      awaitAll(
          "follow one commander",
          swarm ->
              swarm.topology().commander().isPresent()
                  && swarm.topology().commander().equals(swarms.get(0).topology().commander()));

      swarms.get(0).beam().join("group", message -> {});
      awaitAll("know the process group", swarm -> swarm.beam().members("group").contains(SEED));
    }
  }

  private void exchangeMessagesAndData() throws Exception {
    Swarm seed = swarms.get(0);
    List<Swarm> unconnected =
        swarms.stream()
            .filter(swarm -> swarm.monitor().health(SEED).filter(h -> !h.connected()).isPresent())
            .toList();

    CompletableFuture<Value> received = new CompletableFuture<>();
    seed.comms().onMessage(message -> received.complete(message.body()));
    unconnected.get(0).comms().send(SEED, Value.of("message"), Priority.NORMAL);
    assertEquals(Value.of("message"), ErlNodes.get(received));

    CompletableFuture<Value> sent = new CompletableFuture<>();
    seed.beam().register("inbox", sent::complete);
    ErlNodes.get(unconnected.get(1).beam().send(SEED, "inbox", Value.of("term")));
    assertEquals(Value.of("term"), ErlNodes.get(sent));

    swarms.forEach(swarm -> swarm.counter("nodes").add(1));
    awaitAll("count all nodes", swarm -> swarm.counter("nodes").value() == NODES);
  }

  private static long connections(Swarm swarm) {
    return swarm.monitor().all().stream().filter(NodeHealth::connected).count();
  }

  private void awaitStatus(StarlingProcess process, NodeStatus status) {
    awaitAll(
        "see the process as " + status,
        swarm -> swarm.monitor().health(process.name()).orElseThrow().status() == status);
  }

  private void awaitAll(String what, Predicate<Swarm> condition) {
    Await.until("all nodes " + what, SOON, () -> swarms.stream().allMatch(condition));
  }
}
