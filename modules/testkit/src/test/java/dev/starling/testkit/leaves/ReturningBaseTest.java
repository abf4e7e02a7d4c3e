package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An ordinary node behind NAT must find a base that is back, since that cannot dial it. */
class ReturningBaseTest {
  /** Returns a swarm in which the base {@code main} has refused the truck's dials for minutes. */
  private static VirtualSwarm waitingTruck(long seed, String... running) {
    VirtualSwarm swarm = new VirtualSwarm(seed);
    swarm.add("main", "spare", "truck");
    for (String node : swarm.nodes()) {
      swarm.configure(node, builder -> builder.discovery("epmd", Map.of("hosts", "main,spare")));
    }
    swarm.nat("truck");
    swarm.start(running);
    swarm.advance(Duration.ofMinutes(2));
    return swarm;
  }

  private static void assertFindsMain(VirtualSwarm swarm) {
    swarm.start("main");
    Set<String> neighbors = worldOf(swarm).requireProcess("truck").connectedTo();
    assertTrue(swarm.advanceUntil(() -> neighbors.contains("main"), Duration.ofSeconds(11)));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aLoneNodeDialsOften(long seed) {
    assertFindsMain(waitingTruck(seed, "truck"));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void theLossOfTheLastBaseEndsALongPause(long seed) {
    VirtualSwarm swarm = waitingTruck(seed, "truck", "spare");
    swarm.kill("spare");
    assertFindsMain(swarm);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aNeighborIsNoBase(long seed) {
    VirtualSwarm swarm = waitingTruck(seed, "truck", "main");
    swarm.kill("main");
    swarm.add("drone");
    swarm.start("drone");
    swarm.node("truck").connect("drone");
    swarm.advance(Duration.ofMinutes(2));
    assertFindsMain(swarm);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aNodeWithANeighborSoonFindsABaseThatItHasNeverMet(long seed) {
    VirtualSwarm swarm = waitingTruck(seed, "truck");
    swarm.add("drone");
    swarm.start("drone");
    swarm.node("truck").connect("drone");
    swarm.advance(Duration.ofMinutes(3));
    assertEquals(Set.of("drone"), worldOf(swarm).requireProcess("truck").connectedTo());
    assertFindsMain(swarm);
  }
}
