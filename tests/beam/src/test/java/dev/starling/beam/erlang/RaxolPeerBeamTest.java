package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Elixir;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that JVM nodes and nodes with a Raxol overlay end with the same shared data. */
// Its tests mostly wait, so they overlap. The class must not, since other ones read the log.
@Tag("full")
class RaxolPeerBeamTest {
  private static final String COOKIE = "raxol-peer-test";
  private static final Duration SOON = Duration.ofSeconds(40);
  private static final String FIRST_SPEED = "{:update_entity, :unit, %{speed: 1}}";
  private static final String SECOND_SPEED = "{:update_entity, :unit, %{speed: 2}}";

  private int epmd;
  private Swarm a;
  private Swarm b;
  private Elixir x;
  private Elixir y;

  @BeforeEach
  void start() throws Exception {
    epmd = Ports.free();
    a = swarm("a");
    b = swarm("b");
    x = raxol("x");
    y = raxol("y");
    b.connect("a@127.0.0.1").toCompletableFuture().join();
  }

  @AfterEach
  void stop() {
    x.close();
    y.close();
    b.close();
    a.close();
  }

  private Swarm swarm(String name) {
    return Swarm.builder().name(name + "@127.0.0.1").cookie(COOKIE).epmdPort(epmd).start();
  }

  private Elixir raxol(String name) throws IOException {
    Elixir elixir = unconnectedRaxol(name);
    elixir.eval("true = Node.connect(:\"a@127.0.0.1\")");
    return elixir;
  }

  private Elixir unconnectedRaxol(String name) throws IOException {
    Elixir elixir = Elixir.start(name + "@127.0.0.1", COOKIE, epmd);
    try (var overlay = RaxolPeerBeamTest.class.getResourceAsStream("/raxol_overlay.exs")) {
      elixir.eval(new String(overlay.readAllBytes(), StandardCharsets.UTF_8));
    }
    elixir.eval("alias Raxol.Swarm.TacticalOverlay, as: Overlay; Overlay.start()");
    return elixir;
  }

  private static void cast(Elixir raxol, String request) {
    raxol.eval("Raxol.Swarm.TacticalOverlay.cast(" + request + ")");
  }

  /** Awaits the same data in all overlays: entities, waypoints and annotations. */
  private void awaitView(String expected) {
    for (Elixir raxol : new Elixir[] {x, y}) {
      try {
        Await.until("the overlays are equal", SOON, () -> view(raxol).equals(expected));
      } catch (AssertionError e) {
        throw new AssertionError("expected " + expected + ", got " + view(raxol), e);
      }
    }
  }

  private static String view(Elixir raxol) {
    return raxol.eval("Raxol.Swarm.TacticalOverlay.view()");
  }

  private static Value.Dictionary speed(int speed) {
    return Value.map(Map.of("speed", Value.of(speed)));
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void changesOfBothSidesReachAllNodes() {
    a.overlay().updateEntity("truck", speed(1)).toCompletableFuture().join();
    cast(x, "{:update_entity, :unit, %{speed: 2}}");
    awaitView("{%{:unit => %{speed: 2}, \"truck\" => %{\"speed\" => 1}}, [], %{}}");
    Await.until("b has the unit", SOON, () -> b.overlay().snapshot().entity("unit") != null);

    // Each side replaces what the other has written.
    cast(y, "{:update_entity, \"truck\", %{speed: 3}}");
    Await.until(
        "b has the new truck",
        SOON,
        () -> Value.of(3).equals(speedOf(b.overlay().snapshot().entity("truck"))));
    b.overlay().updateEntity("truck", speed(4)).toCompletableFuture().join();
    awaitView("{%{:unit => %{speed: 2}, \"truck\" => %{\"speed\" => 4}}, [], %{}}");
    cast(x, "{:update_entity, \"truck\", %{speed: 5}}");
    awaitView("{%{:unit => %{speed: 2}, \"truck\" => %{speed: 5}}, [], %{}}");
    cast(x, "{:add_annotation, \"note\", %{text: \"hi\"}}");
    awaitView(
        "{%{:unit => %{speed: 2}, \"truck\" => %{speed: 5}}, [], %{\"note\" => %{text: \"hi\"}}}");
  }

  /** The stamps of two Raxol nodes cannot be compared: each clock starts with its node. */
  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void theLastWriteWinsWhicheverNodeWasStartedFirst() {
    a.overlay().updateEntity("truck", speed(1)).toCompletableFuture().join();
    awaitView("{%{\"truck\" => %{\"speed\" => 1}}, [], %{}}");
    x.eval(
        """
        value = %{id: :unit, node: node(), speed: 1}
        register = %Raxol.Swarm.CRDT.LWWRegister{value: value, timestamp: 0, node: node()}
        args = [Raxol.Swarm.TacticalOverlay, node(), [{:update_entity, :unit, register}]]
        for node <- [node(), :"a@127.0.0.1", :"y@127.0.0.1"],
          do: :ok = :rpc.call(node, Raxol.Swarm.TacticalOverlay, :receive_delta, args)
        """);
    awaitView("{%{:unit => %{speed: 1}, \"truck\" => %{\"speed\" => 1}}, [], %{}}");
    cast(y, "{:update_entity, :unit, %{speed: 2}}");
    awaitView("{%{:unit => %{speed: 2}, \"truck\" => %{\"speed\" => 1}}, [], %{}}");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void waypointsAreAddedReplacedAndRemovedFromBothSides() {
    cast(x, "{:add_waypoint, %{id: \"wp1\", label: \"Alpha\"}}");
    awaitView("{%{}, [%{id: \"wp1\", label: \"Alpha\"}], %{}}");
    b.overlay()
        .addWaypoint(Value.map(Map.of("id", Value.of("wp2"), "label", Value.of("Bravo"))))
        .toCompletableFuture()
        .join();
    awaitView("{%{}, [%{id: \"wp1\", label: \"Alpha\"}, %{id: \"wp2\", label: \"Bravo\"}], %{}}");
    b.overlay().removeWaypoint("wp1").toCompletableFuture().join();
    // A removal sent directly from y to x could arrive late and delete the waypoint added below.
    cast(y, "{:set_peers, [:\"a@127.0.0.1\"]}");
    cast(y, "{:remove_waypoint, \"wp2\"}");
    awaitView("{%{}, [], %{}}");
    Await.until("none is left", SOON, () -> b.overlay().snapshot().waypoints().isEmpty());
    b.overlay()
        .addWaypoint(Value.map(Map.of("id", Value.of("wp2"), "label", Value.of("Bravo"))))
        .toCompletableFuture()
        .join();
    awaitView("{%{}, [%{id: \"wp2\", label: \"Bravo\"}], %{}}");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aRestartedOverlayIsFilledAgainAndSendsItsChanges() {
    a.overlay().updateEntity("truck", speed(1)).toCompletableFuture().join();
    cast(x, "{:add_waypoint, %{id: \"wp1\"}}");
    awaitView("{%{\"truck\" => %{\"speed\" => 1}}, [%{id: \"wp1\"}], %{}}");

    x.eval("Process.exit(Process.whereis(Raxol.Swarm.TacticalOverlay), :kill)");
    x.eval("Process.sleep(100); Raxol.Swarm.TacticalOverlay.start()");
    assertEquals("{%{}, [], %{}}", view(x));
    awaitView("{%{\"truck\" => %{\"speed\" => 1}}, [%{id: \"wp1\"}], %{}}");
    cast(x, "{:update_entity, \"truck\", %{speed: 2}}");
    awaitView("{%{\"truck\" => %{speed: 2}}, [%{id: \"wp1\"}], %{}}");
    assertEquals("", x.output());
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aRemovedEntityIsMarkedOnRaxolNodesAndDoesNotReturn() {
    a.overlay().updateEntity("truck", speed(1)).toCompletableFuture().join();
    awaitView("{%{\"truck\" => %{\"speed\" => 1}}, [], %{}}");
    a.overlay().removeEntity("truck").toCompletableFuture().join();
    String removed =
        """
        {entities, _, _} = Raxol.Swarm.TacticalOverlay.view()
        mark = %{:removed_by => :"a@127.0.0.1", :status => :offline}
        entities == %{"truck" => Map.put(mark, "speed", 1)}
        """;
    for (Elixir raxol : new Elixir[] {x, y}) {
      Await.until("the truck is marked", SOON, () -> raxol.eval(removed).equals("true"));
    }

    // Without discovery, b learns of the Raxol nodes only from a.
    Await.until("b has met all", SOON, () -> b.monitor().healthy().size() == 3);
    a.close(); // From now on, b shares the data of Raxol nodes.
    cast(x, "{:update_entity, :unit, %{speed: 2}}");
    Await.until("b has the unit", SOON, () -> b.overlay().snapshot().entity("unit") != null);
    assertNull(b.overlay().snapshot().entity("truck"));
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void changesOfTheJvmNodeRemainWhenItFindsTheOverlaysAgain() {
    a.overlay().updateEntity("truck", speed(1)).toCompletableFuture().join();
    awaitView("{%{\"truck\" => %{\"speed\" => 1}}, [], %{}}");
    for (Elixir raxol : new Elixir[] {x, y}) {
      // The overlay gets the same value from another node, with a register that counts as newer.
      raxol.eval(
          """
          true = Node.disconnect(:"a@127.0.0.1")
          register = :sys.get_state(Raxol.Swarm.TacticalOverlay).entities["truck"]
          change = {:update_entity, "truck", %{register | node: :"z@127.0.0.1"}}
          Raxol.Swarm.TacticalOverlay.cast({:receive_delta, :"z@127.0.0.1", [change]})
          """);
    }
    Await.until(
        "a has no Raxol node",
        SOON,
        () -> a.monitor().all().stream().filter(NodeHealth::connected).count() == 1);
    a.overlay().updateEntity("truck", speed(2)).toCompletableFuture().join();
    x.eval("true = Node.connect(:\"a@127.0.0.1\")");
    y.eval("true = Node.connect(:\"a@127.0.0.1\")");
    awaitView("{%{\"truck\" => %{\"speed\" => 2}}, [], %{}}");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aChangeThatIsUndoneAtOnceStaysUndone() {
    cast(x, "{:update_entity, :unit, %{speed: 1}}");
    cast(x, "{:add_waypoint, %{id: \"wp\"}}");
    awaitView("{%{unit: %{speed: 1}}, [%{id: \"wp\"}], %{}}");
    Await.until("b has both", SOON, () -> b.overlay().snapshot().size() == 2);

    // Repeated, because a node may finish one write before it handles the next change.
    x.eval(
        """
        alias Raxol.Swarm.TacticalOverlay, as: Overlay
        for speed <- 2..20 do
          Overlay.cast({:update_entity, :unit, %{speed: speed}})
          Overlay.cast({:update_entity, :unit, %{speed: 1}})
        end
        Overlay.cast({:remove_waypoint, "wp"})
        Overlay.cast({:add_waypoint, %{id: "wp"}})
        Overlay.cast({:update_entity, "last", %{}})
        """);

    Await.until("b has the last write", SOON, () -> b.overlay().snapshot().entity("last") != null);
    assertEquals(Value.of(1), speedOf(b.overlay().snapshot().entity("unit")));
    assertEquals(Set.of("wp"), b.overlay().snapshot().waypoints().keySet());
    // One id is text, because OTP 26 and later print atom keys in no fixed order.
    awaitView("{%{:unit => %{speed: 1}, \"last\" => %{}}, [%{id: \"wp\"}], %{}}");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aWriteRightAfterTheStateWasReadIsShared() throws Exception {
    try (Elixir z = raxolWithOutdatedAnswer(FIRST_SPEED, SECOND_SPEED)) {
      z.eval("send(Raxol.Swarm.TacticalOverlay, :answer)");

      awaitView("{%{unit: %{speed: 2}}, [], %{}}");
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  @Tag("long")
  void waypointChangesRightAfterTheStateWasReadAreShared() throws Exception {
    try (Elixir z =
        raxolWithOutdatedAnswer(
            "{:add_waypoint, %{id: :kept}}, {:add_waypoint, %{id: :old}}",
            "{:remove_waypoint, :old}, {:add_waypoint, %{id: :new}}")) {
      z.eval("send(Raxol.Swarm.TacticalOverlay, :answer)");

      Await.until(
          "b has both changes",
          SOON,
          () -> b.overlay().snapshot().waypoints().keySet().equals(Set.of("kept", "new")));
      awaitView("{%{}, [%{id: :kept}, %{id: :new}], %{}}");
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  @Tag("long")
  void aRestartRightAfterTheStateWasReadRemovesNoWaypoints() throws Exception {
    try (Elixir z = raxolWithOutdatedAnswer("{:add_waypoint, %{id: :kept}}", "")) {
      z.eval(
          """
          alias Raxol.Swarm.TacticalOverlay, as: Overlay
          proxy = Process.whereis(Overlay)
          Process.unregister(Overlay)
          Overlay.start()
          Overlay.cast({:add_waypoint, %{id: :new}})
          send(Overlay, :send_changes)
          send(proxy, :answer)
          """);

      awaitView("{%{}, [%{id: :kept}, %{id: :new}], %{}}");
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aRestartedOverlayDoesNotGetAWaypointThatWasRemovedMeanwhile() {
    cast(x, "{:add_waypoint, %{id: :old}}");
    awaitView("{%{}, [%{id: :old}], %{}}");
    evalOnBoth("GenServer.stop(Raxol.Swarm.TacticalOverlay)");
    whileDisconnected(() -> a.overlay().removeWaypoint("old").toCompletableFuture().join());
    a.overlay().updateEntity("truck", speed(1)).toCompletableFuture().join();

    evalOnBoth("Raxol.Swarm.TacticalOverlay.start()");

    awaitView("{%{\"truck\" => %{\"speed\" => 1}}, [], %{}}");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  @Tag("long")
  void anEntityThatWasRemovedDuringADisconnectIsMarkedAfterwards() {
    a.overlay().updateEntity("truck", speed(1)).toCompletableFuture().join();
    awaitView("{%{\"truck\" => %{\"speed\" => 1}}, [], %{}}");

    whileDisconnected(() -> a.overlay().removeEntity("truck").toCompletableFuture().join());

    awaitInViews("removed_by");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void entriesThatCannotBeSharedSurviveAReconnect() {
    cast(x, "{:add_waypoint, %{id: :camp, owner: self()}}");
    cast(x, "{:update_entity, :unit, %{owner: self()}}");
    awaitInViews("camp");
    awaitInViews("unit");
    y.eval("GenServer.stop(Raxol.Swarm.TacticalOverlay)"); // It could restore what x loses.

    whileDisconnected(
        () -> a.overlay().updateEntity("truck", speed(1)).toCompletableFuture().join());

    Await.until("x is attached again", SOON, () -> view(x).contains("truck"));
    String view = view(x);
    assertTrue(view.contains("camp"), view);
    assertFalse(view.contains("removed_by"), view);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void anEntryHasOneIdWhoeverWritesFirstAndItsFieldsHaveRaxolsTypes() {
    Value.Dictionary flat =
        Value.map(Map.of("position", Value.list(Value.of(45.0), Value.of(7.5))));
    a.overlay().updateEntity("java", speed(1)).toCompletableFuture().join();
    a.overlay().addAnnotation("note", speed(1)).toCompletableFuture().join();
    cast(x, "{:update_entity, :raxol, %{speed: 1}}");
    cast(x, "{:add_waypoint, %{id: :camp}}");
    for (String id : List.of("java", "raxol", "camp", "note")) {
      awaitInViews(id);
    }
    cast(x, "{:update_entity, :java, %{speed: 2}}");
    cast(x, "{:add_annotation, :note, %{speed: 2}}");
    Await.until(
        "a has the note",
        SOON,
        () -> Value.of(2).equals(speedOf(a.overlay().snapshot().annotation("note"))));
    a.overlay().updateEntity("raxol", flat);
    a.overlay().updateEntity("java", Value.map(Map.of("position", Value.of("north"))));
    a.overlay().addWaypoint(Value.map(Map.of("id", Value.of("camp"), "label", speed(1))));
    awaitOnBoth(
        """
        Raxol.Swarm.TacticalOverlay.view() ===
          {%{raxol: %{position: {45.0, 7.5, 0.0}}, java: %{"position" => "north"}},
           [%{:id => :camp, "label" => %{"speed" => 1}}], %{note: %{speed: 2}}}
        """);

    // The age is on the clock of each receiver. Writing the same value again renews it.
    String unit = ":sys.get_state(Raxol.Swarm.TacticalOverlay).entities.raxol.value";
    String age = "(System.monotonic_time(:millisecond) - " + unit + ".last_updated)";
    Value anHourAgo = Value.of(System.currentTimeMillis() - 3_600_000);
    a.overlay().updateEntity("raxol", Value.map(Map.of("last_updated", anHourAgo)));
    awaitOnBoth(age + " in 3_590_000..3_700_000");
    a.overlay().updateEntity("raxol", Value.map(Map.of()));
    awaitOnBoth(age + " in -10_000..100_000 and " + unit + ".id == :raxol");

    a.overlay().removeEntity("java");
    awaitOnBoth(
        """
        {entities, _, _} = Raxol.Swarm.TacticalOverlay.view()
        map_size(entities) == 2 and entities.java[:status] == :offline
        """);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void changesOfBothSidesSurviveTheTimeWithoutASharingNode() {
    for (String id : List.of("raxol", "java")) {
      b.overlay().updateEntity(id, speed(1));
      b.overlay().addAnnotation(id, speed(1));
      b.overlay().addWaypoint(Value.map(Map.of("id", Value.of(id))));
    }
    cast(x, "{:add_waypoint, %{id: :own}}");
    cast(x, "{:add_waypoint, %{id: :kept}}");
    awaitOnBoth(
        """
        clock = :sys.get_state(Raxol.Swarm.TacticalOverlay).waypoints.clock
        Enum.count(clock, &match?({{:starling, _}, _}, &1)) == 4
        """);
    Await.until("b has all", SOON, () -> b.overlay().snapshot().size() == 8);
    Await.until("b has met all", SOON, () -> b.monitor().healthy().size() == 3);

    // Neither a nor the other overlay hears of these changes.
    cast(y, "{:set_peers, []}");
    y.eval(
        """
        alias Raxol.Swarm.TacticalOverlay, as: Overlay
        Overlay.cast({:update_entity, "raxol", %{speed: 2}})
        Overlay.cast({:add_annotation, "raxol", %{speed: 2}})
        Overlay.cast({:remove_waypoint, "raxol"})
        Overlay.cast({:remove_waypoint, :own})
        """);
    a.close();
    b.overlay().updateEntity("java", speed(3));
    b.overlay().addAnnotation("java", speed(3));
    b.overlay().removeWaypoint("kept");
    b.overlay().addWaypoint(Value.map(Map.of("id", Value.of("kept"), "label", Value.of("K"))));

    awaitOnBoth(
        """
        both = %{"java" => %{"speed" => 3}, "raxol" => %{speed: 2}}
        Raxol.Swarm.TacticalOverlay.view() ==
          {both, [%{id: "java"}, %{id: :kept, label: "K"}], both}
        """);
    OverlaySnapshot data = b.overlay().snapshot();
    assertEquals(Set.of("java", "kept"), data.waypoints().keySet());
    assertEquals(Value.of(2), speedOf(data.entity("raxol")));
    assertEquals(Value.of(2), speedOf(data.annotation("raxol")));
  }

  private void awaitOnBoth(String condition) {
    for (Elixir raxol : List.of(x, y)) {
      try {
        Await.until(condition, SOON, () -> raxol.eval(condition).equals("true"));
      } catch (AssertionError e) {
        throw new AssertionError("the overlay is " + view(raxol), e);
      }
    }
  }

  private void evalOnBoth(String code) {
    x.eval(code);
    y.eval(code);
  }

  private void awaitInViews(String text) {
    Await.until(
        "both overlays show " + text, SOON, () -> view(x).contains(text) && view(y).contains(text));
  }

  /** Runs an action while a wrong cookie keeps both Raxol nodes from reconnecting to node a. */
  private void whileDisconnected(Runnable action) {
    x.refuse("a@127.0.0.1");
    y.refuse("a@127.0.0.1");
    Await.until(
        "a has no Raxol node",
        SOON,
        () -> a.monitor().all().stream().filter(NodeHealth::connected).count() == 1);
    action.run();
    x.reconnect("a@127.0.0.1");
    y.reconnect("a@127.0.0.1");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  @Tag("long")
  void anOutdatedStateDoesNotReplaceWhatAnotherNodeHasSharedSince() throws Exception {
    List<Value> speeds = new CopyOnWriteArrayList<>();
    a.overlay().subscribe(change -> speeds.add(speedOf(change.after())));
    try (Elixir z = raxolWithOutdatedAnswer(FIRST_SPEED, SECOND_SPEED)) {
      // Simulates a takeover: b was sharing the data of z, and has received its second write.
      Map<Value, Value> fields =
          Map.of(
              Value.atom("id"), Value.atom("unit"),
              Value.atom("node"), Value.atom("z@127.0.0.1"),
              Value.atom("speed"), Value.of(2));
      b.overlay().updateEntity("unit", new Value.Dictionary(fields)).toCompletableFuture().join();
      Await.until("a has the write", SOON, () -> speeds.contains(Value.of(2)));

      z.eval("send(Raxol.Swarm.TacticalOverlay, :answer)");
      Await.until(
          "a is a peer of z",
          SOON,
          () -> !z.eval(":sys.get_state(Raxol.Swarm.TacticalOverlay).peers").equals("[]"));
      cast(z, "{:update_entity, :unit, %{speed: 3}}");

      Await.until("a has the next write", SOON, () -> speeds.contains(Value.of(3)));
      assertEquals(List.of(Value.of(2), Value.of(3)), speeds);
    }
  }

  private static Value speedOf(Value.Dictionary entity) {
    return entity.entries().get(Value.atom("speed"));
  }

  /**
   * Starts a node that handles some requests before its state is first read, and others right after
   * that. Returns at that point. A proxy holds the answer back until it receives {@code :answer}.
   */
  private Elixir raxolWithOutdatedAnswer(String before, String after) throws IOException {
    Elixir z = unconnectedRaxol("z");
    z.eval(
        """
        alias Raxol.Swarm.TacticalOverlay, as: Overlay
        overlay = Process.whereis(Overlay)
        Enum.each([%s], &Overlay.cast/1)
        Process.unregister(Overlay)
        proxy = fn ->
          receive do
            {:system, from, :get_state} ->
              # Keeps the raw reply, whose format differs between releases of OTP.
              {:ok, outdated} = :gen.call(overlay, :system, :get_state)
              Enum.each([%s], &GenServer.cast(overlay, &1))
              send(overlay, :send_changes)
              :persistent_term.put(:was_read, true)
              receive do: (:answer -> GenServer.reply(from, outdated))
          end
          Enum.each(Stream.repeatedly(fn -> receive do: (any -> any) end), &send(overlay, &1))
        end
        Process.register(spawn(proxy), Overlay)
        true = Node.connect(:"a@127.0.0.1")
        """
            .formatted(before, after));
    Await.until(
        "the state was read",
        SOON,
        () -> z.eval(":persistent_term.get(:was_read, false)").equals("true"));
    return z;
  }
}
