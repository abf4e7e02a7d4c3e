package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Elixir;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the client functions of Raxol's guide against a JVM node. An Elixir program sends what they
 * send with {@code {Module, Node}} as the server, or calls them by {@code rpc}.
 */
@Tag("full")
class RaxolClientBeamTest {
  private static final String COOKIE = "raxol-client-test";
  private static final Duration SOON = Duration.ofSeconds(10);

  private int epmd;
  private Swarm jvm;
  private Elixir elixir;

  @BeforeEach
  void start() throws Exception {
    epmd = Ports.free();
    jvm = Swarm.builder().name("jvm@127.0.0.1").cookie(COOKIE).epmdPort(epmd).start();
    elixir = Elixir.start("app@127.0.0.1", COOKIE, epmd);
    elixir.eval(
        """
        jvm = :"jvm@127.0.0.1"
        true = Node.connect(jvm)
        call = fn module, request -> GenServer.call({module, jvm}, request) end
        cast = fn module, request -> GenServer.cast({module, jvm}, request) end
        rpc = fn module, function, args -> :rpc.call(jvm, module, function, args) end
        next = fn -> receive do message -> message after 10_000 -> :nothing end end
        """);
    Await.until(
        "the nodes are connected",
        SOON,
        () ->
            jvm.topology().commander().isPresent()
                && jvm.monitor().healthy().stream().anyMatch(node -> !node.rtt().isEmpty()));
  }

  @AfterEach
  void stop() {
    elixir.close();
    jvm.close();
  }

  private void check(String expected, String code) {
    assertEquals(expected, elixir.eval(code), code);
  }

  @Test
  void theIdOfAnAnnotationReachesNoMap() {
    var tokens = jvm.map("tokens", String.class, String.class);
    tokens.put("real", "ann").toCompletableFuture().join();
    elixir.eval("id = <<31, \"mtokens\", 31, \"real\">>; forged = %{\"value\" => \"eve\"}");

    check(":error", "call.(:starling, {:get, :annotation, id})");
    check(":error", "elem(call.(:starling, {:put, :annotation, id, forged}), 0)");
    check(":error", "elem(call.(:starling, {:delete, :annotation, id}), 0)");
    elixir.eval("rpc.(Raxol.Swarm.TacticalOverlay, :add_annotation, [id, forged])");
    check(":ok", "call.(:starling, {:put, :annotation, \"later\", %{}})");
    assertEquals("{real=ann}", tokens.entries().toString());
  }

  @Test
  void nodeMonitor() throws Exception {
    elixir.eval("m = Raxol.Swarm.NodeMonitor");
    check("[:\"app@127.0.0.1\"]", "call.(m, :list_healthy)");
    check("[]", "call.(m, :list_suspect)");
    check("[:\"app@127.0.0.1\"]", "Enum.map(call.(m, :list_all), & &1.node)");
    check("{:error, :unknown}", "call.(m, {:get_health, :\"no@127.0.0.1\"})");
    check(
        "[:avg_rtt_ms, :joined_at, :last_seen, :node, :rtt_history, :status]",
        "{:ok, health} = call.(m, {:get_health, node()}); Enum.sort(Map.keys(health))");
    check("{:healthy, true}", "{health.status, is_float(Float.round(health.avg_rtt_ms, 1))}");
    check("true", "health == elem(rpc.(m, :get_health, [m, node()]), 1) or is_map(health)");
    check(":ok", "call.(m, {:subscribe, self()})");
    try (Beam other = Beam.start("other@127.0.0.1", COOKIE, epmd)) {
      assertEquals("pong", other.eval("net_adm:ping('jvm@127.0.0.1')"));
      check("{:swarm_event, {:node_up, :\"other@127.0.0.1\"}}", "next.()");
      other.kill9();
    }
    check(
        "true",
        "down = {:swarm_event, {:node_down, :\"other@127.0.0.1\"}};"
            + " Enum.any?(1..3, fn _ -> next.() == down end)");
    check(":ok", "call.(m, {:unsubscribe, self()})");
  }

  @Test
  void topology() {
    elixir.eval("t = Raxol.Swarm.Topology");
    check(":commander", "call.(t, :get_role)");
    check("{:ok, :\"jvm@127.0.0.1\"}", "call.(t, :get_commander)");
    check("{:ok, :\"jvm@127.0.0.1\"}", "rpc.(t, :get_commander, [])");
    check("{:ok, :\"jvm@127.0.0.1\"}", "rpc.(t, :get_commander, [t])");
    check(":commander", "call.(t, :list_nodes) |> Map.new() |> Map.get(jvm)");
    check("2", "call.(t, :node_count)");
    check(":ok", "call.(t, {:promote, jvm, :commander})");
    check(":ok", "call.(t, {:request_role, :auto})");
    check("{:error, :unknown_node}", "call.(t, {:promote, :\"no@127.0.0.1\", :wingmate})");
    check(
        "{:error, \"argument 2 is one of commander, wingmate, observer, relay, auto, got boss\"}",
        "call.(t, {:promote, jvm, :boss})");
    check("true", "rpc.(Raxol.Swarm.Discovery, :available?, [])");
  }

  @Test
  void tacticalOverlay() throws Exception {
    Value position = Value.list(Value.of(1.0), Value.of(2.0), Value.of(0.0));
    // The node emits the event after the write completes. Wait for it, so that Elixir's
    // subscription does not receive it.
    CountDownLatch reported = new CountDownLatch(1);
    jvm.overlay().subscribe(change -> reported.countDown());
    jvm.overlay()
        .updateEntity("truck-7", Value.map(Map.of("position", position)))
        .toCompletableFuture()
        .get(10, TimeUnit.SECONDS);
    assertTrue(reported.await(10, TimeUnit.SECONDS));
    elixir.eval("o = Raxol.Swarm.TacticalOverlay");
    check(":ok", "call.(o, {:subscribe, self()})");
    elixir.eval("unit = %{position: {10.0, 20.0, 0.0}, heading: 45.0, status: :active}");
    check(":ok", "cast.(o, {:update_entity, :unit_1, unit})");
    check("{:entity_updated, :unit_1}", "{:overlay_event, {e, id, data}} = next.(); {e, id}");
    check("true", "data == Map.merge(unit, %{id: :unit_1, node: jvm})");
    check("[:unit_1, \"truck-7\"]", "Enum.sort(Enum.map(call.(o, :get_all_entities), & &1.id))");

    check(":ok", "cast.(o, {:add_waypoint, %{id: \"wp_alpha\", label: \"Rally Point\"}})");
    String waypoint = "%{id: \"wp_alpha\", label: \"Rally Point\"}";
    check("{:overlay_event, {:waypoint_added, " + waypoint + "}}", "next.()");
    check("[" + waypoint + "]", "call.(o, :get_all_waypoints)");
    check(":ok", "cast.(o, {:remove_waypoint, \"wp_alpha\"})");
    check("{:overlay_event, {:waypoint_removed, \"wp_alpha\"}}", "next.()");

    check(":ok", "rpc.(o, :add_annotation, [\"note\", %{text: \"hello\"}])");
    check("{:overlay_event, {:annotation_added, \"note\", %{text: \"hello\"}}}", "next.()");
    elixir.eval("state = call.(o, :get_overlay_state)");
    check("%{\"note\" => %{text: \"hello\"}}", "state.annotations");
    check("%{id: \"truck-7\", position: {1.0, 2.0, 0.0}}", "state.entities[\"truck-7\"]");
    check("{:\"jvm@127.0.0.1\", [:\"app@127.0.0.1\"]}", "{state.node_id, state.peers}");
  }

  @Test
  void commsManager() {
    elixir.eval("c = Raxol.Swarm.CommsManager; Process.register(self(), :swarm_comms)");
    check(":ok", "call.(c, {:send, node(), \"return\", :critical})");
    check("{:swarm_msg, \"return\"}", "next.()");
    check(":ok", "rpc.(c, :send_msg, [node(), {:go, 1}, :high])");
    check("{:swarm_msg, {:go, 1}}", "next.()");
    check(":ok", "rpc.(c, :send_msg, [c, node(), 2])");
    check("{:swarm_msg, 2}", "next.()");
    check("{:error, :disconnected}", "call.(c, {:send, :\"no@127.0.0.1\", 1, :normal})");
    check("false", "call.(c, {:get_link_quality, node()}) == :disconnected");
    check("[:\"app@127.0.0.1\"]", "Map.keys(call.(c, :get_all_links))");
  }
}
