package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Elixir;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.swarm.Mesh;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which Starling node shares a Raxol overlay. The overlay itself records who sends to it. */
@Tag("full")
class RaxolSharerBeamTest {
  private static final String COOKIE = "raxol-sharer-test";
  private static final String HOST = "@127.0.0.1";
  private static final Duration SOON = Duration.ofSeconds(90);

  /** Notes the sender of each change, by the id of its entity, and counts the reads of a state. */
  private static final String RECORDER =
      """
      alias Raxol.Swarm.TacticalOverlay, as: Overlay
      {:ok, _} = Agent.start(fn -> [] end, name: :senders)
      Overlay.start()
      note = fn
        none, {:in, {:"$gen_cast", {:receive_delta, from, changes}}}, _ ->
          Agent.update(:senders, &(for({_, id, _} <- changes, do: {id, from}) ++ &1))
          none
        none, _, _ -> none
      end
      :sys.install(Overlay, {note, nil})
      """;

  private final Deque<AutoCloseable> running = new ArrayDeque<>();
  private Epmd epmd;
  private int probes;

  @BeforeEach
  void startEpmd() throws Exception {
    epmd = closedLater(Epmd.start());
  }

  @AfterEach
  void stopAll() throws Exception {
    for (AutoCloseable each : running) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T closedLater(T started) {
    running.push(started);
    return started;
  }

  /** With a partial mesh, a node has only the connections that the test makes. */
  private Swarm node(String name, UnaryOperator<SwarmBuilder> settings, String... peers) {
    SwarmBuilder builder = Swarm.builder().name(name + HOST).cookie(COOKIE).epmdPort(epmd.port());
    Swarm node = closedLater(settings.apply(builder.mesh(Mesh.PARTIAL)).start());
    for (String peer : peers) {
      node.connect(peer + HOST).toCompletableFuture().join();
    }
    return node;
  }

  private Swarm node(String name, String... peers) {
    return node(name, same -> same, peers);
  }

  private Elixir raxol(String name) throws IOException {
    Elixir raxol = closedLater(Elixir.start(name + HOST, COOKIE, epmd.port()));
    try (var overlay = RaxolSharerBeamTest.class.getResourceAsStream("/raxol_overlay.exs")) {
      raxol.eval(new String(overlay.readAllBytes(), StandardCharsets.UTF_8));
    }
    raxol.eval(RECORDER);
    return raxol;
  }

  /** Waits until only one node passes a write to the overlay, and a write of it comes back. */
  private void awaitSharer(String name, Elixir raxol, Swarm writer) {
    Await.until(name + " alone shares", SOON, () -> senders(raxol, writer).equals(name + HOST));
    String id = "of-raxol-" + probes;
    raxol.eval("Raxol.Swarm.TacticalOverlay.cast({:update_entity, \"%s\", %%{}})".formatted(id));
    Await.until("the write of Raxol", SOON, () -> writer.overlay().snapshot().entity(id) != null);
  }

  /** Writes an entity, and returns the nodes that have sent it to the overlay a second later. */
  private String senders(Elixir raxol, Swarm writer) {
    String id = "probe-" + ++probes;
    writer.overlay().updateEntity(id, Value.map(Map.of())).toCompletableFuture().join();
    return raxol
        .eval(
            """
            Process.sleep(1000)
            for({"%s", from} <- Agent.get(:senders, & &1), uniq: true, do: from) |> Enum.join(" ")
            """
                .formatted(id))
        .replace("\"", "");
  }

  /** Covers more checks than a node waits before it attaches an overlay that seems free. */
  private void assertStaysSharer(String name, Elixir raxol, Swarm writer) {
    awaitSharer(name, raxol, writer);
    Await.throughout(
        "no other node shares",
        Duration.ofSeconds(25),
        () -> List.of("", name + HOST).contains(senders(raxol, writer)));
    awaitSharer(name, raxol, writer);
  }

  @Test
  void smallerNodesThatDoNotReachTheOverlayAreIgnored() throws IOException {
    Elixir raxol = raxol("raxol");
    Swarm hq = node("hq", "raxol");
    node("drone", it -> it.leaf(true), "hq");
    node("console", it -> it.hidden(true), "hq");
    node("branch", "hq");
    raxol.refuse("annex" + HOST);
    node("annex", it -> it.mesh(Mesh.FULL), "hq");

    awaitSharer("hq", raxol, hq);
  }

  @Test
  @Tag("long")
  void oneOfTwoLeavesSharesIfOnlyTheyReachTheOverlay() throws IOException {
    Elixir raxol = raxol("raxol");
    Swarm base = node("base");
    node("truck", it -> it.leaf(true), "base", "raxol");
    awaitSharer("truck", raxol, base);

    Swarm drone = node("drone", it -> it.leaf(true), "base", "raxol");
    assertStaysSharer("drone", raxol, base);

    drone.close();
    awaitSharer("truck", raxol, base);
  }

  /** The two ends of the chain do not list each other as members. */
  @Test
  @Tag("long")
  void onlyOneEndOfAChainShares() throws IOException {
    Elixir raxol = raxol("raxol");
    Swarm b = node("b", "raxol");
    awaitSharer("b", raxol, b);
    node("m", "b");
    node("n", "m");
    node("o", "n");
    Swarm a = node("a", "o", "raxol");

    assertStaysSharer("a", raxol, b);
    assertTrue(a.monitor().health("b" + HOST).isEmpty());
  }

  @Test
  void anotherNodeTakesOverEachTimeTheSharerLosesTheBeamNode() throws IOException {
    Elixir raxol = raxol("raxol");
    Swarm a = node("a", "raxol");
    Swarm b = node("b", "a", "raxol");
    for (int round = 0; round < 2; round++) {
      awaitSharer("a", raxol, b);
      raxol.refuse("a" + HOST);
      awaitSharer("b", raxol, a);
      raxol.reconnect("a" + HOST);
    }
  }

  @Test
  @Tag("long")
  void anotherNodeTakesOverWhenTheSharerIsSuspendedOrKilled() throws Exception {
    Elixir raxol = raxol("raxol");
    StarlingProcess a = process(System.getProperty("java.class.path"), "a", "raxol");
    Swarm b = node("b", "a", "raxol");
    awaitSharer("a", raxol, b);
    a.signal("-STOP");
    awaitSharer("b", raxol, b);
    a.signal("-CONT");
    awaitSharer("a", raxol, b);
    a.process().destroyForcibly().waitFor();
    awaitSharer("b", raxol, b);
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(strings = {"it may not write", "others refuse its writes", "it refuses Raxol's"})
  void aNodeThatCannotPassOnTheWritesOfRaxolYields(String reason) throws IOException {
    Rights withoutA = Rights.parse("hq@* all\nops@* all\nraxol@* all");
    Rights ofA =
        reason.startsWith("it may")
            ? withoutA
            : reason.startsWith("others")
                ? Rights.ALL
                : Rights.parse("a@* all\nhq@* all\nops@* all");
    Rights ofHq = reason.startsWith("it refuses") ? Rights.ALL : withoutA;
    Elixir raxol = raxol("raxol");
    Swarm hq = node("hq", it -> it.rights(ofHq));
    node("a", it -> it.rights(ofA), "hq", "raxol");
    Await.until("a shares as well as it can", SOON, () -> senders(raxol, hq).equals("a" + HOST));

    node("ops", "hq", "raxol");
    assertStaysSharer("ops", raxol, hq);
  }

  @Test
  @Tag("long")
  void overlaysThatNoNodeReachesTogetherHaveASharerEach() throws IOException {
    Elixir x = raxol("x");
    Elixir y = raxol("y");
    Swarm a = node("a", it -> it.hidden(true), "x");
    Swarm b = node("b", "a", "y");
    awaitSharer("a", x, b);
    awaitSharer("b", y, a);

    String overlay = "Raxol.Swarm.TacticalOverlay";
    x.eval(overlay + ".cast({:add_waypoint, %{id: :camp}})");
    Await.until("y has it", SOON, () -> y.eval(overlay + ".view() |> elem(1)").contains("camp"));
    y.eval(overlay + ".cast({:remove_waypoint, :camp})");
    Await.until("x lacks it", SOON, () -> x.eval(overlay + ".view() |> elem(1)").equals("[]"));
  }

  /** Raxol nodes send their whole state to their peers once a minute; here the test does that. */
  @Test
  void linkedOverlaysWithASharerEachKeepOneEntryForATextAndAnAtom() throws IOException {
    String overlay = "Raxol.Swarm.TacticalOverlay";
    Elixir x = linked("x", "y");
    Elixir y = linked("y", "x");
    Swarm a = node("a", it -> it.hidden(true), "x");
    Swarm b = node("b", it -> it.hidden(true), "a", "y");
    awaitSharer("a", x, b);
    awaitSharer("b", y, a);
    Function<String, String> ids =
        field ->
            Stream.of(x, y)
                .map(it ->
                    it.eval(
                        "for {id, _} <- :sys.get_state(%s).%s, \"#{id}\" == \"u\", do: id"
                            .formatted(overlay, field)))
                .collect(Collectors.joining(" "));

    a.overlay().updateEntity("u", Map.of("heading", 1));
    a.overlay().addAnnotation("u", Value.map(Map.of()));
    for (String field : List.of("entities", "annotations")) {
      Await.until("the text ids", SOON, () -> ids.apply(field).equals("[\"u\"] [\"u\"]"));
    }
    x.eval(overlay + ".cast({:add_annotation, :u, %{text: 2}})");
    x.eval(overlay + ".cast({:update_entity, :u, %{heading: 2}})");
    Await.until("one entity", SOON, () -> ids.apply("entities").equals("[:u] [:u]"));

    // An annotation does not contain its id, so b has sent it to y as "u" again.
    Await.until("the copy", SOON, () -> ids.apply("annotations").equals("[:u] [:u, \"u\"]"));
    sendWholeStates(y, x, y);
    Await.until("one annotation", SOON, () -> ids.apply("annotations").equals("[:u] [:u]"));
    assertEquals("[:u] [:u]", ids.apply("entities"));
  }

  private Elixir linked(String name, String peer) throws IOException {
    Elixir raxol = raxol(name);
    cast(raxol, "{:set_peers, [:\"%s\"]}".formatted(peer + HOST));
    return raxol;
  }

  private static void cast(Elixir raxol, String request) {
    raxol.eval("Raxol.Swarm.TacticalOverlay.cast(%s)".formatted(request));
  }

  private static void sendWholeStates(Elixir... senders) {
    for (Elixir raxol : senders) {
      raxol.eval(
          """
          state = :sys.get_state(Overlay)
          whole = Map.take(state, [:entities, :waypoints, :annotations])
          for peer <- state.peers, do: :rpc.cast(peer, Overlay, :receive_full_state, [Overlay, node(), whole])
          Process.sleep(1000)
          """
              .replace("Overlay", "Raxol.Swarm.TacticalOverlay"));
    }
  }

  /** Returns the field {@code heading} of the entity and of the annotation with an id. */
  private static String headings(Swarm node, String id) {
    return Stream.of(OverlayKind.ENTITY, OverlayKind.ANNOTATION)
        .map(kind -> node.overlay().snapshot().get(kind, id))
        .map(value -> value == null ? "none" : Long.toString(value.integer("heading")))
        .collect(Collectors.joining(" "));
  }

  private static void write(Elixir raxol, String id, int heading) {
    cast(raxol, "{:update_entity, \"%s\", %%{heading: %d}}".formatted(id, heading));
    cast(raxol, "{:add_annotation, \"%s\", %%{heading: %d}}".formatted(id, heading));
  }

  private static void write(Swarm node, String id, int heading) {
    node.overlay().updateEntity(id, Map.of("heading", heading));
    node.overlay().addAnnotation(id, Value.map(Map.of("heading", Value.of(heading))));
  }

  private static void awaitHeadings(String expected, String id, Swarm... nodes) {
    for (Swarm node : nodes) {
      Await.until(id + " is " + expected, SOON, () -> headings(node, id).equals(expected));
    }
  }

  @Test
  void oldValuesOfLinkedOverlaysWithASharerEachUndoNoLaterWrite() throws IOException {
    Elixir x = linked("x", "y");
    Elixir y = linked("y", "x");
    Swarm a = node("a", it -> it.hidden(true), "x");
    Swarm b = node("b", it -> it.hidden(true), "a", "y");
    awaitSharer("a", x, b);
    awaitSharer("b", y, a);

    for (String id : List.of("changed", "removed", "changed twice")) {
      write(x, id, 1);
      awaitHeadings("1 1", id, a, b);
    }
    write(b, "changed", 2);
    write(b, "changed twice", 2);
    b.overlay().removeEntity("removed");
    b.overlay().removeAnnotation("removed");
    awaitHeadings("none none", "removed", a, b);
    sendWholeStates(y);
    assertEquals("2 2, none none", headings(b, "changed") + ", " + headings(b, "removed"));

    // Now it is an old value of Starling that y has with a stamp that only a knows.
    write(x, "changed twice", 3);
    awaitHeadings("3 3", "changed twice", a, b);
    write(a, "changed twice", 4);
    awaitHeadings("4 4", "changed twice", a, b);
    sendWholeStates(x);
    write(a, "changed twice", 5);
    awaitHeadings("5 5", "changed twice", a, b);
    sendWholeStates(y);
    assertEquals("5 5", headings(b, "changed twice"));
    assertEquals(
        "%{heading: 5}", y.eval("elem(Raxol.Swarm.TacticalOverlay.view(), 2)[\"changed twice\"]"));
  }

  @Test
  void oldValuesOfASharerThatHasLeftUndoNoLaterWrite() throws IOException {
    Elixir x = linked("x", "y");
    Elixir y = linked("y", "x");
    Swarm a = node("a", it -> it.hidden(true), "x");
    Swarm b = node("b", it -> it.hidden(true), "a", "y");
    awaitSharer("a", x, b);
    awaitSharer("b", y, a);
    write(x, "u", 1);
    awaitHeadings("1 1", "u", a, b);
    write(a, "u", 2);
    awaitHeadings("2 2", "u", a, b);
    sendWholeStates(x);

    a.close();
    Await.until("b is the only JVM node", SOON, () -> b.monitor().health("a" + HOST).isEmpty());
    write(b, "u", 3);
    awaitHeadings("3 3", "u", b);
    sendWholeStates(y);
    assertEquals("3 3", headings(b, "u"));
  }

  @Test
  void anEntityThatOnlyItsWritersSharerHasSeenDoesNotReturn() throws IOException {
    Elixir x = linked("x", "y");
    Elixir y = linked("y", "x");
    Swarm a = node("a", it -> it.hidden(true), "x");
    awaitSharer("a", x, a);
    Swarm b = node("b", it -> it.hidden(true), "a", "x", "y");
    awaitSharer("b", y, a);

    // As if a had shared it, and it had been removed before it was sent to b.
    y.eval(
        """
        register = %Raxol.Swarm.CRDT.LWWRegister{value: %{node: :"x@127.0.0.1"}, timestamp: 1, node: :"x@127.0.0.1"}
        Raxol.Swarm.TacticalOverlay.receive_delta(nil, nil, [{:update_entity, "unseen", register}])
        """);
    sendWholeStates(y);
    assertNull(b.overlay().snapshot().entity("unseen"));
  }

  @Test
  void writesOfAnOverlayWithoutASharerArriveAlsoIfTheyRepeatAValue() throws IOException {
    Elixir x = linked("x", "y");
    Elixir y = linked("y", "x");
    Swarm b = node("b", it -> it.hidden(true), "y");
    awaitSharer("b", y, b);

    write(b, "u", 1);
    write(b, "u", 2);
    for (int heading : List.of(1, 2, 1)) {
      write(x, "u", heading);
      Await.until(
          "the write of x",
          SOON,
          () -> {
            sendWholeStates(y);
            return headings(b, "u").equals(heading + " " + heading);
          });
    }
  }

  @Test
  void eachOfTwoSwarmsHasItsOwnSharer() throws IOException {
    Elixir raxol = raxol("raxol");
    Swarm a = node("a", it -> it.swarmName("one"), "raxol");
    Swarm b = node("b", it -> it.swarmName("two"), "raxol");
    awaitSharer("a", raxol, a);
    awaitSharer("b", raxol, b);
  }

  /** The sharer of another swarm does that if it has read the peers at the same moment. */
  @Test
  void aSharerReturnsToPeersThatAreOverwrittenRightAfterItsIntroduction() throws IOException {
    Elixir raxol = raxol("raxol");
    raxol.eval(
        """
        introductions = :counters.new(1, [])
        overwrite = fn
          none, {:in, {:"$gen_cast", {:set_peers, [_ | _]}}}, _ ->
            :counters.add(introductions, 1, 1)
            if :counters.get(introductions, 1) < 3, do: Raxol.Swarm.TacticalOverlay.cast({:set_peers, []})
            none
          none, _, _ -> none
        end
        :sys.install(Raxol.Swarm.TacticalOverlay, {overwrite, nil})
        """);
    Swarm a = node("a", "raxol");

    Await.until("the third", SOON, () -> raxol.eval(":counters.get(introductions, 1)").equals("3"));
    awaitSharer("a", raxol, a);
  }

  @Test
  void anOverlayThatMayNotWriteKeepsItsOwnPeers() throws IOException {
    Elixir raxol = raxol("raxol");
    raxol.eval("Raxol.Swarm.TacticalOverlay.cast({:set_peers, [:\"other@127.0.0.1\"]})");
    Swarm a = node("a", it -> it.rights(Rights.parse("a@* all")), "raxol");

    Await.until("a shares", SOON, () -> senders(raxol, a).equals("a" + HOST));
    assertEquals(
        "[:\"other@127.0.0.1\", :\"a@127.0.0.1\"]",
        raxol.eval(":sys.get_state(Raxol.Swarm.TacticalOverlay).peers"));
  }

  @Test
  void aStateOfAnotherFormatGetsOneWarning() throws IOException {
    List<String> warnings = recordWarnings();
    Elixir newer = closedLater(Elixir.start("newer" + HOST, COOKIE, epmd.port()));
    newer.eval(
        """
        {:ok, _} = Agent.start(fn -> 0 end, name: :reads)
        serve = fn serve ->
          receive do
            {:system, from, :get_state} ->
              Agent.update(:reads, &(&1 + 1))
              {:ok, sample} = Agent.start(fn -> %{version: 3} end)
              send(sample, {:system, from, :get_state})
          end
          serve.(serve)
        end
        Process.register(spawn(fn -> serve.(serve) end), Raxol.Swarm.TacticalOverlay)
        """);
    Elixir partly = raxol("partly");
    partly.eval(
        ":sys.replace_state(Raxol.Swarm.TacticalOverlay, &%{&1 | annotations: %{note: {:lww, 1}}})");
    closedLater(Elixir.start("plain" + HOST, COOKIE, epmd.port()));
    node("hq", "newer", "partly", "plain");

    Await.until(
        "three reads", SOON, () -> newer.eval("Agent.get(:reads, &(&1 > 2))").equals("true"));
    assertEquals(
        List.of(
            "cannot read some entries of the Raxol overlay of partly@127.0.0.1",
            "cannot read the state of the Raxol overlay of newer@127.0.0.1"),
        warnings.stream().map(text -> text.split(",", 2)[0]).sorted().toList());
  }

  private List<String> recordWarnings() {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger("dev.starling.raxol");
    Handler handler =
        new Handler() {
          @Override
          public void publish(LogRecord record) {
            if (record.getLevel().equals(Level.WARNING)) {
              warnings.add(new SimpleFormatter().formatMessage(record));
            }
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    logger.addHandler(handler);
    running.push(() -> logger.removeHandler(handler));
    return warnings;
  }

  private StarlingProcess process(String classPath, String name, String... peers)
      throws IOException {
    String hosts = "--hosts=" + String.join(HOST + ",", peers) + HOST;
    return closedLater(
        StarlingProcess.startFrom(
            classPath, name + HOST, COOKIE, epmd.port(), hosts, "--mesh=partial"));
  }
}
