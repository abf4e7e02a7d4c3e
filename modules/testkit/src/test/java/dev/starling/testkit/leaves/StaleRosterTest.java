package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.Star;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The base {@code a} misses the restart of a truck, and misleads the leaf {@code car}. */
class StaleRosterTest {
  private final Star star = new Star(1);
  private final VirtualSwarm swarm = star.swarm;

  private boolean carLists(long creation) {
    return swarm
        .node("car")
        .monitor()
        .health("truck")
        .filter(truck -> truck.creation() == creation && truck.status() == NodeStatus.HEALTHY)
        .isPresent();
  }

  private long truck() {
    return worldOf(swarm).requireProcess("truck").creation();
  }

  /** Lets the car learn of the new process, and then go back to the dead one. */
  private void mislead() {
    long dead = truck();
    swarm.cut("a", "b");
    swarm.cut("a", "truck");
    swarm.cut("a", "car");
    swarm.kill("car");
    swarm.kill("truck");
    swarm.start("truck");
    swarm.advance(ofSeconds(3));
    swarm.start("car");
    assertTrue(swarm.advanceUntil(() -> carLists(truck()), ofSeconds(10)));
    swarm.cut("b", "car");
    swarm.kill("b");
    worldOf(swarm).reset("b", "car");
    swarm.heal("a", "car");
    swarm.heal("b", "car");
    assertTrue(swarm.advanceUntil(() -> carLists(dead), ofSeconds(20)));
    swarm.start("b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theRunningProcessReturnsWithTheNextRoster(boolean basesMeet) {
    star.bases(Quorum.ONE, "a", "b");
    star.leaf("truck", "a", "b");
    star.leaf("car", "a", "b");
    for (int round = 0; round < 2; round++) {
      swarm.healAll();
      swarm.advance(ofMinutes(2));
      mislead();
      if (basesMeet) {
        swarm.healAll();
      }
      assertTrue(swarm.advanceUntil(() -> carLists(truck()), ofSeconds(20)), "round " + round);

      List<Integer> handled = new ArrayList<>();
      swarm.node("truck").comms().onMessage(each -> handled.add(each.body().as(Integer.class)));
      for (int i = 0; i < 200; i++) {
        swarm.node("car").comms().send("truck", Value.of(i), Priority.CRITICAL);
        swarm.advance(ofMillis(500));
      }
      assertEquals(IntStream.range(0, 200).boxed().toList(), handled);
    }
  }
}
