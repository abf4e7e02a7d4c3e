package dev.starling.simulator.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.slice.Slices;
import dev.starling.simulator.Seeds;
import dev.starling.testkit.world.FleetMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of {@link FleetChecker} hold in random fleets. Six seeds in a row have all shapes. */
@Tag("full")
class FleetFaultsTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 500 : 4);

  @Test
  void noReachableNodeIsDownAndNoOrderIsLost() {
    Long only = Long.getLong("starling.seed");
    LongStream seeds =
        only == null ? LongStream.range(Seeds.FIRST, Seeds.FIRST + SEEDS) : LongStream.of(only);

    List<Long> failed =
        seeds.filter(seed -> !passes(seed, FleetMode.of(seed), only != null)).boxed().toList();

    assertEquals(List.of(), failed, "to print the steps: -Dstarling.seed=N");
  }

  @Test
  @Tag("long")
  void aFleetMeetsAgainInTimeAfterAFadeHasEndedAllConnections() {
    assertTrue(passes(336, Slices.DEFAULT, false));
  }

  @Test
  void theCheckerNoticesALinkThatFailsWithoutItsKnowledge() {
    RandomFleet chain = new RandomFleet(5, Slices.DEFAULT, false);
    String base = chain.fleet.names().get(0);
    chain.after(40, () -> chain.fleet.swarm.link(base).fade(Duration.ofHours(1)));

    Set<String> rules = chain.run().keySet();

    assertTrue(rules.containsAll(Set.of("down", "missing", "lost")), rules::toString);
  }

  private static boolean passes(long seed, Slices slices, boolean printed) {
    RandomFleet history = new RandomFleet(seed, slices, printed);
    Map<String, String> violations;
    try {
      violations = history.run();
    } catch (AssertionError | RuntimeException e) {
      if (printed) {
        throw e;
      }
      violations = Map.of("failure", e.toString());
    }
    violations.forEach((rule, what) ->
        System.out.println("seed " + seed + ", " + history.shape + ": " + rule + ": " + what));
    return violations.isEmpty();
  }
}
