package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.simulator.scenario.ShardScenario;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Through all deployments and faults a shard has at most one owner, and soon finds the next. */
@Tag("full")
class ShardFaultsTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 1_000 : 3);

  @Test
  void oneOwnerThroughEveryDeployment() {
    Long one = Long.getLong("starling.seed");
    if (one != null) {
      new ShardScenario(one, true).run();
      return;
    }
    List<String> failures = new ArrayList<>();
    long terms = 0;
    long restarts = 0;
    double[] longestGaps = new double[2];
    for (long seed = Seeds.FIRST; seed < Seeds.FIRST + SEEDS && failures.size() < 10; seed++) {
      ShardScenario scenario = new ShardScenario(seed, false);
      try {
        scenario.run();
      } catch (AssertionError | RuntimeException e) {
        failures.add("-Dstarling.seed=" + seed + ": " + e);
      }
      terms += scenario.terms();
      restarts += scenario.survivorsRestarted();
      int kind = scenario.hasLeaseStore() ? 1 : 0;
      longestGaps[kind] = Math.max(longestGaps[kind], scenario.longestGapLeases());
    }
    System.out.printf(
        "shards: %,d seeds, %,d terms, longest gap %.2f leases; with a lease store %.2f, and %d elections that ended terms%n",
        SEEDS, terms, longestGaps[0], longestGaps[1], restarts);
    assertEquals("", String.join("\n", failures));
  }
}
