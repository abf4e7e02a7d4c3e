package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.slice.Slices;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A truck loses power, and starts again at another base before its former one has missed it. */
@Tag("slow")
class RebootAtAnotherBaseTest {
  private static final String A = "base@a";
  private static final String B = "base@b";
  private static final String C = "base@c";
  private static final List<String> BASES = List.of(A, B, C);
  private static final String TRUCK = "truck1@fleet";
  private static final int SUSPECT_SECONDS = 20;

  private final VirtualSwarm swarm = new VirtualSwarm(1);
  private final List<String> handled = new ArrayList<>();

  @AfterEach
  void end() {
    swarm.nodes().forEach(swarm::kill);
  }

  private void startBases(boolean restricts, boolean truckHasDisk) {
    Rights rights =
        Rights.parse("base@* all\ntruck*@fleet " + (restricts ? "restricted to:base@*" : "all"));
    swarm.add(A, B, C, TRUCK);
    for (String node : swarm.nodes()) {
      boolean isLeaf = node.equals(TRUCK);
      swarm.configure(
          node,
          it -> {
            it.leaf(isLeaf).rights(rights);
            it.discovery("epmd", Map.of("hosts", String.join(",", BASES)));
            if (truckHasDisk || !isLeaf) {
              it.dataDirectory(Path.of("data"));
            }
            if (isLeaf) {
              it.pingInterval(ofSeconds(4))
                  .suspectAfter(ofSeconds(SUSPECT_SECONDS))
                  .downAfter(ofSeconds(90));
            }
          });
    }
    swarm.start(A, B, C);
    swarm.advance(ofSeconds(15));
  }

  private void startTruck(String base) {
    BASES.forEach(each -> swarm.cut(TRUCK, each));
    swarm.heal(TRUCK, base);
    swarm.start(TRUCK);
    swarm.node(TRUCK).comms().onMessage(message -> handled.add(message.body().as(String.class)));
  }

  private NodeHealth truckAt(String base) {
    return swarm.node(base).monitor().health(TRUCK).orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, false, false",
    "true, true, true, true",
    "false, true, false, true",
    "false, false, false, false",
    "false, false, true, false"
  })
  void ordersOfTheFormerBaseFollowSoonAfterSuspectAfter(
      boolean restricted, boolean hasDisk, boolean losesItsClock, boolean inSlices) {
    if (inSlices) {
      worldOf(swarm).setSlices(new Slices(0, 1));
    }
    startBases(restricted, hasDisk);
    startTruck(A);
    for (int boot = 0; boot < 3; boot++) {
      swarm.advance(ofSeconds(30));
      String former = BASES.get(boot);
      String next = BASES.get((boot + 1) % BASES.size());
      assertTrue(truckAt(former).connected());
      swarm.cutPower(TRUCK);
      swarm.stepClock(TRUCK, ofDays(losesItsClock ? -400 : 0));
      swarm.advance(ofSeconds(1));
      startTruck(next);
      swarm.advance(ofSeconds(2));
      handled.clear();

      var critical = swarm.node(former).comms().send(TRUCK, Value.of("stop"), Priority.CRITICAL);
      var unused = swarm.node(former).outbox().send(TRUCK, Value.of("return"), ofDays(1));
      swarm.advance(ofSeconds(SUSPECT_SECONDS + 3));

      assertEquals(List.of("return", "stop"), handled.stream().sorted().toList(), "boot " + boot);
      assertEquals(SendOutcome.DELIVERED, critical.completion().toCompletableFuture().join());
      assertEquals(truckAt(next).creation(), truckAt(former).creation());
    }
  }

  @Test
  void aTruckThatOnlyLosesTheLinkToOneBaseIsNeverDownThere() {
    startBases(true, true);
    startTruck(A);
    swarm.heal(TRUCK, B);
    List<SwarmEvent> events = new ArrayList<>();
    for (String base : List.of(A, B)) {
      assertTrue(
          swarm.advanceUntil(
              () -> worldOf(swarm).health(B, TRUCK).filter(NodeHealth::connected).isPresent(),
              ofMinutes(2)));
      swarm.advance(ofSeconds(10));
      swarm.node(base).monitor().subscribe(events::add);
      swarm.cut(TRUCK, base);
      swarm.advance(ofMinutes(2));
      swarm.heal(TRUCK, base);
      swarm.advance(ofMinutes(2));
    }
    assertEquals(List.of(), events.stream().filter(SwarmEvent.NodeDown.class::isInstance).toList());
  }
}
