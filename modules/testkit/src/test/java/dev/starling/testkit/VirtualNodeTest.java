package dev.starling.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.swarm.Comms;
import dev.starling.swarm.Dispatch;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Examples of tests of an application with the test kit. */
class VirtualNodeTest {
  /** An application that counts the entities in the shared state and adds itself as one. */
  private static final class Patrol {
    final List<String> changedIds = new ArrayList<>();
    private final Overlay overlay;

    Patrol(Overlay overlay) {
      this.overlay = overlay;
      overlay.subscribe(change -> changedIds.add(change.id()));
    }

    void report(String id, long heading) {
      overlay.updateEntity(id, Value.map(Map.of("heading", Value.of(heading))));
    }
  }

  private final VirtualSwarm swarm = new VirtualSwarm(7);

  private void start(String... nodes) {
    swarm.add(nodes);
    swarm.start(nodes);
    assertTrue(
        swarm.advanceUntil(swarm::isFullyConnected, Duration.ofSeconds(10)),
        () -> swarm.missingLinks().toString());
  }

  @Test
  void applicationWritesAndReceivesTheChange() {
    start("a", "b", "c");
    Patrol patrol = new Patrol(swarm.node("a").overlay());

    patrol.report("unit-1", 90);

    assertEquals(List.of("unit-1"), patrol.changedIds);
    assertEquals(
        Value.map(Map.of("heading", Value.of(90))),
        swarm.node("a").overlay().snapshot().entity("unit-1"));
  }

  @Test
  void listenersMayWrite() {
    start("a");
    Overlay overlay = swarm.node("a").overlay();
    overlay.subscribe(change -> {
      if (change.id().equals("unit-1")) {
        overlay.addAnnotation("seen", Value.map(Map.of("text", Value.of("unit-1"))));
      }
    });

    overlay.updateEntity("unit-1", Value.map(Map.of()));

    assertTrue(overlay.snapshot().annotations().containsKey("seen"));
  }

  @Test
  void writesOfASuspendedNodeCompleteWhenItResumes() {
    start("a", "b");
    Overlay overlay = swarm.node("b").overlay();
    swarm.stop("b");
    CompletableFuture<Void> write =
        overlay.updateEntity("unit-1", Value.map(Map.of())).toCompletableFuture();
    swarm.advance(Duration.ofSeconds(1));
    assertTrue(!write.isDone());

    swarm.resume("b");
    write.join();

    swarm.kill("b");
    CompletionException failure =
        assertThrows(
            CompletionException.class,
            () -> overlay.removeEntity("unit-1").toCompletableFuture().join());
    assertEquals(SwarmException.class, failure.getCause().getClass());
  }

  @Test
  void applicationSendsAndAnswersMessages() {
    start("a", "b");
    List<Value> answers = new ArrayList<>();
    Comms tower = swarm.node("b").comms();
    tower.onMessage(message -> tower.send(message.from(), Value.of("landed"), Priority.CRITICAL));
    Comms drone = swarm.node("a").comms();
    drone.onMessage(message -> answers.add(message.body()));

    Dispatch landing = drone.send("b", Value.of("landing"), Priority.CRITICAL);
    assertEquals(SendOutcome.SENT, landing.outcome().toCompletableFuture().join());
    swarm.advance(Duration.ofSeconds(1));

    assertEquals(SendOutcome.DELIVERED, landing.completion().toCompletableFuture().join());
    assertEquals(List.of(Value.of("landed")), answers);
    assertEquals(LinkQuality.EXCELLENT, drone.quality("b"));
    assertEquals(1, drone.links().size());
  }

  /** Code under test, written for a real swarm. */
  private static CompletionStage<Value> askCommander(Swarm swarm) {
    String commander = swarm.topology().commander().orElseThrow().node();
    return swarm.call(commander, "shop", "price", List.of(Value.of("x")), Duration.ofSeconds(5));
  }

  @Test
  void codeThatTakesASwarmRunsInVirtualTime() {
    start("a", "b");
    assertTrue(
        swarm.advanceUntil(
            () -> swarm.node("b").topology().commander().isPresent(), Duration.ofSeconds(10)));
    for (String node : swarm.nodes()) {
      Swarm server = swarm.node(node);
      server.expose(
          "shop",
          "price",
          (caller, item) ->
              CompletableFuture.completedFuture(
                  Value.of(server.self().name() + " answers " + caller)));
    }
    String commander = swarm.node("a").topology().commander().orElseThrow().node();

    CompletableFuture<Value> fromA = askCommander(swarm.node("a")).toCompletableFuture();
    CompletableFuture<Value> fromB = askCommander(swarm.node("b")).toCompletableFuture();
    swarm.advance(Duration.ofMillis(100));

    assertEquals(Value.of(commander + " answers a"), fromA.join());
    assertEquals(Value.of(commander + " answers b"), fromB.join());
  }

  @Test
  void callsFailAtTheirDeadlineOrWithTheirConnection() {
    start("a", "b");
    Swarm a = swarm.node("a");
    swarm.node("b").expose("shop", "price", (caller, item) -> new CompletableFuture<>());
    Duration minute = Duration.ofMinutes(1);

    CompletableFuture<Value> unknown =
        a.call("b", "shop", "sell", List.of(), minute).toCompletableFuture();
    CompletableFuture<Value> late =
        a.call("b", "shop", "price", List.of(), Duration.ofSeconds(1)).toCompletableFuture();
    CompletableFuture<Value> cut =
        a.call("b", "shop", "price", List.of(), minute).toCompletableFuture();
    swarm.advance(Duration.ofSeconds(2));

    assertFails("undef", unknown);
    assertFails("no result within PT1S", late);
    assertTrue(!cut.isDone());
    swarm.node("b").close();
    swarm.advance(Duration.ofSeconds(1));
    assertFails("the connection to b has ended", cut);
    CompletableFuture<Void> absent = a.connect("b").toCompletableFuture();
    swarm.advance(Duration.ofSeconds(20));
    assertFails("b: no result within PT14S", absent);
  }

  private static void assertFails(String reason, CompletableFuture<?> stage) {
    CompletionException failure = assertThrows(CompletionException.class, stage::join);
    assertEquals(SwarmException.class, failure.getCause().getClass());
    assertTrue(String.valueOf(failure.getMessage()).contains(reason), failure.getMessage());
  }

  @Test
  void refusesUnknownAndStoppedNodes() {
    swarm.add("a");
    assertThrows(IllegalArgumentException.class, () -> swarm.cut("a", "b"));
    assertThrows(IllegalStateException.class, () -> swarm.node("a").overlay());
  }

  @Test
  void sameSeedGivesSameRun() {
    assertEquals(fingerprint(3), fingerprint(3));
    assertNotEquals(fingerprint(3), fingerprint(4));
  }

  private static String fingerprint(long seed) {
    VirtualSwarm swarm = new VirtualSwarm(seed);
    swarm.add("a", "b", "c");
    swarm.start("a", "b", "c");
    swarm.advance(Duration.ofSeconds(5));
    swarm.cut("a", "b");
    swarm.advance(Duration.ofSeconds(20));
    return swarm.fingerprint();
  }
}
