package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.simulator.check.TermChecker;
import dev.starling.simulator.scenario.Orchestrator;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two writes in a row take longer than the configured election timeout. */
@Tag("full")
class SlowDisksTest {
  private static final Duration LONGEST_WRITE = Duration.ofMillis(1_400);

  @Test
  void aBlueGreenRolloutPausesTheJobForOneElection() {
    List<Duration> gaps = new ArrayList<>();
    for (long seed = 0; seed < 8; seed++) {
      gaps.add(gapOfBlueGreen(seed));
    }
    Duration limit = LONGEST_WRITE.multipliedBy(2);
    assertTrue(gaps.stream().allMatch(gap -> gap.compareTo(limit) <= 0), gaps::toString);
  }

  private static Duration gapOfBlueGreen(long seed) {
    TermChecker checker = new TermChecker();
    World world =
        new World(
            new WorldSettings(
                seed,
                true,
                false,
                OverlayConfig.DEFAULT,
                TopologyConfig.DEFAULT.withQuorum(Quorum.majorityOf(3)),
                false,
                true,
                List.of(checker::observe)));
    Orchestrator orchestrator =
        new Orchestrator(world, new SplittableRandom(seed), false, checker::tasksEnded);
    List<String> blue = startThree(orchestrator);
    startThree(orchestrator);
    orchestrator.instances().forEach(host -> world.disks().slowDown(host, LONGEST_WRITE));
    checker.takeLongestGap();

    assertEquals(List.of(), orchestrator.stop(blue));
    assertTrue(world.advanceUntil(() -> checker.commander() != null, Duration.ofMinutes(1)));
    return checker.takeLongestGap();
  }

  private static List<String> startThree(Orchestrator orchestrator) {
    List<String> hosts = List.of(orchestrator.start(), orchestrator.start(), orchestrator.start());
    orchestrator.awaitReady(hosts);
    return hosts;
  }
}
