package dev.starling.simulator.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Quorum;
import dev.starling.simulator.links.Paths.Shape;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Positions on radios so slow that a few packets are seconds of queue. */
@Tag("full")
class FreshPositionsTest {
  /** The seeds only shift the timers of the nodes against each other. */
  private static final int TIMINGS = 12;

  /** After the first burst has shrunk the window, pings and votes must not take all of it. */
  @Test
  void aCommanderBehindARadioKeepsReporting() {
    assertNoViolation(seed -> {
      var scenario = new LinkScenario(seed, false, true, Quorum.majorityOf(3), "a", "b", "c");
      scenario.paths.of("a", new Shape(21_000, 0.046, 0, 12_000));
      scenario.paths.of("b", new Shape(36_000, 0.025, 0, 12_000));
      scenario.paths.of("c", new Shape(300_000_000, 0.32, 0, 1_000_000));
      Traffic traffic = scenario.start();

      traffic.alarms("b", "a", 32, 2.7);
      traffic.alarms("a", "b", 89, 3.6);
      traffic.locks("a", 17);
      traffic.positions("a", 5, 1 / 6.0);
      traffic.positions("b", 1, 0.1);
      scenario.timeline.advance(20);
      return scenario.finish(traffic);
    });
  }

  /** The first marks after an outage wait behind its backlog, which is not the path's delay. */
  @Test
  void theBacklogOfAnOutageDoesNotStayInThePath() {
    assertNoViolation(seed -> {
      var scenario = new LinkScenario(seed, false, true, Quorum.ONE, "base", "truck");
      scenario.paths.of("truck", new Shape(15_000, 0.071, 0, 6_000));
      Traffic traffic = scenario.start();

      traffic.orders(traffic.topicOf("base"), 2.4);
      traffic.alarms("base", "truck", 32, 1.94);
      traffic.alarms("base", "truck", 32, 1.94);
      scenario.nodes.forEach(node -> traffic.positions(node, 1, 0.1));
      scenario.timeline.advance(15);
      scenario.isolate("truck", 9.3);
      scenario.timeline.advance(27);
      return scenario.finish(traffic);
    });
  }

  private static void assertNoViolation(LongFunction<Map<String, String>> story) {
    Map<Long, Map<String, String>> violations = new TreeMap<>();
    for (long seed = 0; seed < TIMINGS; seed++) {
      violations.put(seed, story.apply(seed));
    }
    violations.values().removeIf(Map::isEmpty);
    assertEquals(Map.of(), violations);
  }
}
