package dev.starling.beam.erlang;

import static dev.starling.beam.support.ErlNodes.COOKIE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An Erlang node without rights uses a Starling node in all ways that there are. */
class RightsBeamTest {
  private static final String REFUSED = "{error,<<\"not allowed: reader@127.0.0.1 has no right to ";

  @Test
  @Tag("smoke")
  void anErlangNodeCanOnlyDoWhatItHasTheRightTo() throws Exception {
    Rights rights = Rights.NONE.grant("jvm@*", Right.values()).grant("friend@*", Right.values());
    try (Epmd epmd = Epmd.start();
        Swarm jvm =
            Swarm.builder()
                .name("jvm@127.0.0.1")
                .cookie(COOKIE)
                .epmdPort(epmd.port())
                .rights(rights)
                .start();
        Beam friend = Beam.start("friend@127.0.0.1", COOKIE, epmd.port());
        Beam reader = Beam.start("reader@127.0.0.1", COOKIE, epmd.port())) {
      AtomicInteger reached = new AtomicInteger();
      jvm.comms().onMessage(message -> reached.incrementAndGet());
      jvm.beam().register("inbox", message -> reached.incrementAndGet());
      jvm.expose(
          "app",
          "stop",
          (caller, arguments) ->
              CompletableFuture.completedFuture(Value.of(reached.incrementAndGet())));
      for (Beam beam : new Beam[] {friend, reader}) {
        beam.eval("S = {starling, 'jvm@127.0.0.1'}, pong = net_adm:ping('jvm@127.0.0.1')");
      }
      assertEquals("ok", friend.eval("gen_server:call(S, {put, <<\"m\">>, k, 1})"));
      String friendPid = friend.eval("binary_to_list(term_to_binary(self()))");

      assertEquals("{ok,1}", reader.eval("gen_server:call(S, {get, <<\"m\">>, k})"));
      String put = "{put, <<\"m\">>, k, 2}";
      assertRefused("write", reader.eval("gen_server:call(S, " + put + ")"));
      assertRefused(
          "write", reader.eval("rpc:call('jvm@127.0.0.1', starling, put, [<<\"m\">>, k, 2])"));
      assertRefused("send", reader.eval("gen_server:call(S, {send, 'jvm@127.0.0.1', 1, high})"));
      assertRefused("send", reader.eval("gen_server:call(S, {subscribe, messages, self()})"));
      assertRefused(
          "lead",
          reader.eval(
              "gen_server:call({'Elixir.Raxol.Swarm.Topology', 'jvm@127.0.0.1'},"
                  + " {promote, 'jvm@127.0.0.1', observer})"));
      assertTrue(
          reader
              .eval("rpc:call('jvm@127.0.0.1', app, stop, [])")
              .contains("reader@127.0.0.1 has no right to call"));
      reader.eval("{swarm_comms, 'jvm@127.0.0.1'} ! {swarm_msg, 1}, {inbox, 'jvm@127.0.0.1'} ! 1");
      // The name in a request is only what its sender claims.
      reader.eval("F = binary_to_term(list_to_binary(" + friendPid + ")), ok");
      reader.eval("S ! {'$gen_call', {F, make_ref()}, " + put + "}");
      reader.eval("{rex, 'jvm@127.0.0.1'} ! {F, {call, starling, put, [<<\"m\">>, k, 2], F}}");
      reader.eval(
          "gen_server:cast({'Elixir.Raxol.Swarm.TacticalOverlay', 'jvm@127.0.0.1'},"
              + " {update_entity, x, #{}})");
      assertEquals("{ok,1}", reader.eval("gen_server:call(S, {get, <<\"m\">>, k})"));
      assertEquals("error", reader.eval("gen_server:call(S, {get, entity, x})"));
      assertEquals(0, reached.get());
      Await.until(
          "all refusals",
          Duration.ofSeconds(10),
          () -> jvm.counters().get("refused_by_rights") >= 11);
    }
  }

  @Test
  @Tag("full")
  void aSubscriberCanAskForTheRelayOfEachMessage() throws Exception {
    try (Epmd epmd = Epmd.start();
        Swarm jvm = node("jvm", epmd).start();
        Swarm relay = node("relay", epmd).start();
        Beam beam = Beam.start("beam@127.0.0.1", COOKIE, epmd.port())) {
      String next = "receive {starling, {via, _, _} = %1$s} -> %1$s end";
      beam.eval(
          "S = {starling, 'jvm@127.0.0.1'}, ok = gen_server:call(S, {subscribe, {via, messages}, self()})");
      beam.eval("ok = gen_server:call(S, {subscribe, {via, {topic, t}}, self()})");

      var unused = jvm.topic("t", Integer.class).publish(1);
      assertEquals("{via,nil,{topic,t,'jvm@127.0.0.1',1}}", beam.eval(next.formatted("Direct")));

      // A leaf reaches other nodes only through its base.
      relay.connect("jvm@127.0.0.1").toCompletableFuture().join();
      try (Swarm far =
          node("far", epmd)
              .leaf(true)
              .discovery("epmd", Map.of("hosts", "relay@127.0.0.1"))
              .start()) {
        Await.until(
            "the leaf knows the receiver",
            Duration.ofMinutes(1),
            () -> far.monitor().all().stream().anyMatch(it -> it.node().equals("jvm@127.0.0.1")));
        far.comms().send("jvm@127.0.0.1", 2, Priority.CRITICAL);
        assertEquals(
            "{via,'relay@127.0.0.1',{message,'far@127.0.0.1',critical,2}}",
            beam.eval(next.formatted("Relayed")));
      }
    }
  }

  private static SwarmBuilder node(String name, Epmd epmd) {
    return Swarm.builder().name(name + "@127.0.0.1").cookie(COOKIE).epmdPort(epmd.port());
  }

  private static void assertRefused(String right, String answer) {
    assertEquals(REFUSED + right + " on this node\">>}", answer);
  }
}
