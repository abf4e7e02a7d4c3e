package dev.starling.beam.erlang;

import static dev.starling.beam.support.ErlNodes.COOKIE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.ErlNodes;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.term.Atom;
import dev.starling.swarm.PubSub;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A base with restricted leaves, over real connections. */
class DoorBeamTest {
  private static final String BASE = "base@127.0.0.1";
  private static final String TRUCK = "truck1@127.0.0.1";
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private static SwarmBuilder node(String name, Epmd epmd) {
    return Swarm.builder()
        .name(name)
        .cookie(COOKIE)
        .epmdPort(epmd.port())
        .rights(Rights.parse("base@* all\ntruck*@* restricted to:base@*\nunlisted refuse"));
  }

  private static void awaitProblem(Swarm node, String code, String about) throws Exception {
    Await.until(
        code + " " + about,
        LIMIT,
        () ->
            node.problems().stream()
                .anyMatch(it -> it.code().equals(code) && it.about().equals(about)));
  }

  @Test
  @Tag("full")
  void erlangNodesWithRestrictedOrUnlistedNamesReachNothing() throws Exception {
    try (Epmd epmd = Epmd.start();
        Swarm base = node(BASE, epmd).start()) {
      base.map("m", String.class, Integer.class).put("k", 1).toCompletableFuture().join();
      for (String name : List.of(TRUCK, "guest@127.0.0.1")) {
        try (Beam beam = Beam.start(name, COOKIE, epmd.port())) {
          beam.eval(
              "B = '"
                  + BASE
                  + "', Get = {get, <<\"m\">>, <<\"k\">>}, register(starling, self()), true = net_kernel:connect_node(B), monitor_node(B, true),"
                  + " [To ! {'$gen_call', {self(), answer}, Request} || {To, Request} <- [{{starling, B}, Get}, {{rex, B}, {call, erlang, nodes, [], self()}}, {{'Elixir.Raxol.Swarm.TacticalOverlay', B}, get_all_entities}]],"
                  + " spawn_request(B, erlang, nodes, [], [{reply, success_only}]), receive {nodedown, B} -> ok end");
          assertEquals(
              "none",
              beam.eval(
                  "receive {answer, _} = A -> A; {spawn_reply, _, _, _} = S -> S after 0 -> none end"));
          assertEquals(
              "told",
              beam.eval("receive {starling, 1, refused_by_rights, _} -> told after 0 -> none end"));
          awaitProblem(base, "refused", name);
          assertEquals(List.of(), base.monitor().all());
        }
      }
    }
  }

  @Test
  @Tag("smoke")
  void aLeafHasNoPortAndAnswersItsBase() throws Exception {
    try (Epmd epmd = Epmd.start();
        Swarm base = node(BASE, epmd).start();
        Swarm truck = node(TRUCK, epmd).leaf(true).rights(Rights.NONE.restrict(TRUCK)).start()) {
      truck.expose(
          "app", "fuel", (caller, arguments) -> CompletableFuture.completedFuture(Value.of(7)));
      assertThrows(
          CompletionException.class, () -> base.connect(TRUCK).toCompletableFuture().join());
      truck.connect(BASE).toCompletableFuture().join();
      Await.until("the leaf", LIMIT, () -> base.monitor().isLeaf(TRUCK));

      assertEquals(
          Value.of(7),
          base.call(TRUCK, "app", "fuel", List.of(), LIMIT).toCompletableFuture().join());
      Exception refusal =
          assertThrows(
              CompletionException.class,
              () ->
                  truck
                      .call(BASE, "starling", "nodes", List.of(), LIMIT)
                      .toCompletableFuture()
                      .join());
      assertTrue(refusal.toString().contains("a restricted leaf cannot call"), refusal.toString());
      assertEquals(0, truck.self().port());
      assertEquals(0, base.counters().get("refused_by_rights"));
      awaitProblem(base, "restricted-without-tls", "rights");
    }
  }

  @Test
  @Tag("full")
  void aNameThatCannotBroadcastCausesNoGapInPubSub() throws Exception {
    try (Epmd epmd = Epmd.start();
        Swarm base = node(BASE, epmd).start()) {
      CompletableFuture<Object> first = new CompletableFuture<>();
      PubSub pubSub = base.beam().pubSub("App.PubSub");
      pubSub.subscribe("news", first::complete, first::complete);
      for (String name : List.of(TRUCK, "guest@127.0.0.1")) {
        try (ErlNode peer = ErlNodes.start(name, epmd.port())) {
          for (int round = 0; round < 2; round++) {
            ErlNodes.get(peer.connect(BASE));
            Await.until("the refusal", LIMIT, () -> peer.nodes().isEmpty());
          }
        }
      }
      pubSub.broadcast("news", Value.of(1));
      assertEquals(Value.of(1), ErlNodes.get(first));
    }
  }

  @Test
  @Tag("full")
  void aLeafWithASmallerNameIsNotLeftToSyncWithRaxol() throws Exception {
    Rights rights = Rights.ALL.restrict("agv@*");
    try (Epmd epmd = Epmd.start();
        Swarm base = node(BASE, epmd).rights(rights).start();
        Swarm leaf = node("agv@127.0.0.1", epmd).leaf(true).rights(rights).start();
        ErlNode raxol = ErlNodes.start("raxol@127.0.0.1", epmd.port())) {
      CompletableFuture<Boolean> asked = new CompletableFuture<>();
      raxol.registerFunction(
          "sys",
          "get_state",
          2,
          call -> {
            asked.complete(true);
            return Atom.OK;
          });
      ErlNodes.get(leaf.connect(BASE));
      ErlNodes.get(base.connect(raxol.name()));
      assertTrue(ErlNodes.get(asked));
    }
  }
}
