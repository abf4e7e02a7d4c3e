package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.testkit.scenario.Fault;
import dev.starling.testkit.scenario.Simulation;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a large swarm with occasional writes: 400 nodes for a minute if {@code starling.long} is
 * set, or as many as {@code starling.nodes} says. The work grows with the square of their number.
 */
@Tag("full")
class LargeOverlayTest {
  private static final boolean LONG = Boolean.getBoolean("starling.long");

  /** Above 64 nodes, members watch each other in a ring. */
  @ParameterizedTest
  @ValueSource(longs = {1, 3, 4})
  @Tag("long")
  void manyNodesKeepAllRulesUnderFaults(long seed) {
    Simulation.Plan plan =
        new Simulation.Plan(70, seed, EnumSet.allOf(Fault.class), Duration.ofSeconds(30));
    assertNull(new Simulation(plan).run().violation());
  }

  @Test
  void manyNodesConverge() {
    int nodes = Integer.getInteger("starling.nodes", LONG ? 400 : 40);
    Duration length = Duration.ofSeconds(LONG ? 60 : 15);
    Simulation.Report report =
        new Simulation(new Simulation.Plan(nodes, 7, Set.of(), length)).run();

    System.out.printf(
        "%,d simulated nodes: %.1f s virtual in %.1f s, %,d messages, %,.1f MB, %d writes, equal"
            + " after %.1f s%n",
        nodes,
        report.virtual().toMillis() / 1e3,
        report.wall().toMillis() / 1e3,
        report.messages(),
        report.bytes() / 1e6,
        report.operations(),
        report.healed().toMillis() / 1e3);
    assertNull(report.violation());
    assertTrue(report.operations() > 0);
  }
}
