package dev.starling.simulator.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.simulator.links.Paths.Shape;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Typical trouble on radio, mobile and satellite links, judged by the {@link LinkChecker}. */
@Tag("full")
class SlowLinksTest {
  private static LinkScenario scenario(Quorum quorum, String... nodes) {
    return new LinkScenario(1, Boolean.getBoolean("starling.printed"), true, quorum, nodes);
  }

  @ParameterizedTest
  @ValueSource(ints = {8_000, 64_000})
  void criticalMessagesDoNotWaitForData(int bufferBytes) {
    LinkScenario scenario = scenario(Quorum.ONE, "base", "truck");
    scenario.paths.of("truck", new Shape(64_000, 0.2, 0, bufferBytes));
    Traffic traffic = scenario.start();

    traffic.fill("base", 800_000);
    traffic.alarms("base", "truck", 32, 1);
    scenario.timeline.advance(30);

    assertTrue(traffic.bulk("truck").size() > 100, "the data stand still");
    assertEquals(Map.of(), scenario.finish(traffic));
  }

  @Test
  void votesAndLocksDoNotWaitForData() {
    LinkScenario scenario = scenario(Quorum.majorityOf(3), "a", "b", "c");
    scenario.nodes.forEach(node -> scenario.paths.of(node, Shape.RADIO));
    Traffic traffic = scenario.start();

    traffic.fill(scenario.swarm.node("a").topology().commander().orElseThrow().node(), 200_000);
    scenario.nodes.forEach(node -> traffic.locks(node, 5));
    scenario.timeline.advance(50);

    assertEquals(Map.of(), scenario.finish(traffic));
  }

  @ParameterizedTest
  @EnumSource(names = {"HIGH", "NORMAL"})
  void criticalMessagesOvertakeAFlood(Priority priority) {
    LinkScenario scenario = scenario(Quorum.ONE, "base", "truck");
    scenario.paths.of("truck", new Shape(64_000, 0.1, 0, 64_000));
    Traffic traffic = scenario.start();

    traffic.flood("truck", "base", priority, 1_000, 16_000);
    traffic.alarms("truck", "base", 32, 1);
    scenario.timeline.advance(30);
    long arrived = traffic.floodBytesArrived();

    assertEquals(Map.of(), scenario.finish(traffic));
    assertTrue(arrived > 30 * 8_000 / 2, "the flood uses less than half of the link: " + arrived);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRelayTakesOverFromASilentLink(boolean bothWays) {
    LinkScenario scenario = scenario(Quorum.ONE, "base", "relay", "truck");
    scenario.swarm.setRole("relay", Role.RELAY);
    scenario.paths.of("truck", Shape.MOBILE);
    Traffic traffic = scenario.start();

    traffic.alarms("truck", "base", 32, 1);
    scenario.cut("truck", "base", bothWays, 90);

    assertEquals(Map.of(), scenario.finish(traffic));
  }

  @Test
  void positionsStayFreshOverSatellite() {
    LinkScenario scenario = scenario(Quorum.ONE, "base", "ship");
    scenario.paths.of("ship", Shape.SATELLITE);
    Traffic traffic = scenario.start();

    traffic.positions("ship", 30, 0.1);
    scenario.timeline.advance(30);

    assertEquals(Map.of(), scenario.finish(traffic));
  }

  @Test
  void fiveVehiclesFitTheirRadios() {
    LinkScenario scenario = scenario(Quorum.ONE, "v1", "v2", "v3", "v4", "v5");
    scenario.nodes.forEach(node -> scenario.paths.of(node, Shape.RADIO));
    Traffic traffic = scenario.start();

    scenario.nodes.forEach(node -> traffic.positions(node, 1, 0.1));
    scenario.timeline.advance(40);

    assertEquals(Map.of(), scenario.finish(traffic));
  }

  /** One seed of thirty misses the bound for the ninth decile of the delay, so two of seven may. */
  @Test
  void floodsInBothDirectionsKeepTheQueueShort() {
    Map<Long, String> late = new TreeMap<>();
    for (long seed = 0; seed < 7; seed++) {
      Map<String, String> violations = new TreeMap<>(floodBothDirections(seed));
      String delay = violations.remove("critical delay");
      assertEquals(Map.of(), violations, "seed " + seed);
      if (delay != null) {
        late.put(seed, delay);
      }
    }
    assertTrue(late.size() <= 2, late::toString);
  }

  private static Map<String, String> floodBothDirections(long seed) {
    LinkScenario scenario = new LinkScenario(seed, false, true, Quorum.ONE, "a", "b");
    scenario.paths.between("a", "b", new Shape(145_000, 0.004, 0, 33_000));
    Traffic traffic = scenario.start();

    traffic.alarms("a", "b", 32, 0.5);
    traffic.alarms("a", "b", 32, 0.5);
    traffic.flood("a", "b", Priority.NORMAL, 3_000, 36_000);
    traffic.floodWithLifetime("b", "a", 8_000, 36_000);
    traffic.positions("b", 1, 0.1);
    traffic.fill("b", 300_000);
    scenario.timeline.advance(25);
    return scenario.finish(traffic);
  }
}
