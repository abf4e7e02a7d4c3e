package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.view.ViewConfig;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the traffic of a full mesh does not grow faster than it has to. */
@Tag("full")
class TrafficTest {
  private final World swarm =
      new World(new WorldSettings(7, false, false, OverlayConfig.DEFAULT, false, List.of()));

  private void join(int nodes) {
    swarm.setViews(node -> ViewConfig.OFF);
    for (int i = 0; i < nodes; i++) {
      String name = "n" + swarm.nodes().size();
      swarm.add(name);
      swarm.start(name);
      swarm.advance(Duration.ofMillis(100));
    }
    swarm.advance(Duration.ofSeconds(1));
    assertTrue(swarm.isFullyConnected());
  }

  private void write(String node) {
    swarm
        .requireProcess(node)
        .input(
            CoreInput.of(CoreInput.Kind.WRITE, node),
            (core, now) ->
                core.overlay()
                    .put(
                        now,
                        OverlayKind.ENTITY,
                        node,
                        Value.map(Map.of("at", Value.of(now.epochMillis())))));
    swarm.advance(Duration.ofMillis(250));
  }

  private long bytesOfWrites() {
    long before = swarm.bytes();
    for (int i = 0; i < 12; i++) {
      write("n0");
    }
    return swarm.bytes() - before;
  }

  @Test
  void nodesThatJoinOneAfterTheOtherSendLittleOnEachConnection() {
    join(48);

    long each = swarm.bytes() / (48 * 47);
    assertTrue(each < 3_000, each + " bytes from each node to each other");
  }

  @Test
  void trafficDoesNotDependOnTheNumberOfWriters() {
    join(30);
    long withOne = bytesOfWrites();
    swarm.nodes().forEach(this::write);

    long withAll = bytesOfWrites();
    assertTrue(withAll < 1.1 * withOne, withAll + " bytes instead of " + withOne);
  }

  @Test
  @Tag("long")
  void aLinkThatWasSlowAtFirstIsMeasuredAgainWhenItIsNeeded() {
    join(70);
    swarm.add("late");
    List<String> others = swarm.nodes().stream().filter(node -> !node.equals("late")).toList();
    others.forEach(node -> swarm.setLatency("late", node, Duration.ofMillis(400)));
    swarm.start("late");
    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, Duration.ofSeconds(20)));
    assertTrue(swarm.advanceUntil(() -> hasMeasuredAllLinks("late"), Duration.ofSeconds(5)));
    others.forEach(node -> swarm.setLatency("late", node, Duration.ofMillis(1)));
    assertTrue(poorLinksOf("late") > others.size() / 4);

    swarm
        .requireProcess("late")
        .input(
            CoreInput.of(CoreInput.Kind.SEND, "late"),
            (core, now) ->
                others.forEach(node ->
                    core.comms()
                        .send(
                            now,
                            node,
                            Value.of(1),
                            Priority.NORMAL,
                            CommsManager.NO_LIFETIME,
                            outcome -> {})));
    swarm.advance(Duration.ofSeconds(8));

    assertEquals(0, poorLinksOf("late"));
  }

  private boolean hasMeasuredAllLinks(String node) {
    return swarm.requireProcess(node).core().comms().links().stream()
        .allMatch(link -> link.rttNanos().isPresent());
  }

  private long poorLinksOf(String node) {
    return swarm.requireProcess(node).core().comms().links().stream()
        .filter(link -> !link.quality().carries(Priority.NORMAL))
        .count();
  }

  @Test
  void summariesRevealAChangeThatDidNotArrive() {
    join(12);
    swarm.nodes().forEach(this::write);
    swarm.advance(Duration.ofSeconds(3));
    swarm.cut("n0", "n1");

    write("n0");
    swarm.advance(Duration.ofSeconds(2));

    assertEquals(
        swarm.requireProcess("n0").core().overlay().snapshot().store(),
        swarm.requireProcess("n1").core().overlay().snapshot().store());
  }
}
