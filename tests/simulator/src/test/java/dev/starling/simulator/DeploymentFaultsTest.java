package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.simulator.scenario.DeploymentScenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Through all deployments and faults there is at most one commander, and the swarm finds one. */
@Tag("full")
class DeploymentFaultsTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 10_000 : 20);

  @Test
  @Tag("smoke")
  void oneCommanderThroughEveryDeployment() {
    Long one = Long.getLong("starling.seed");
    if (one != null) {
      new DeploymentScenario(one, true).run();
      return;
    }
    List<String> failures = new ArrayList<>();
    long terms = 0;
    long resets = 0;
    long virtualNanos = 0;
    long handoverMillis = 0;
    for (long seed = Seeds.FIRST; seed < Seeds.FIRST + SEEDS && failures.size() < 10; seed++) {
      DeploymentScenario scenario = new DeploymentScenario(seed, false);
      try {
        scenario.run();
      } catch (AssertionError | RuntimeException e) {
        failures.add("-Dstarling.seed=" + seed + ": " + e);
      }
      terms += scenario.terms();
      resets += scenario.resets();
      virtualNanos += scenario.world().nowNanos();
      handoverMillis = Math.max(handoverMillis, scenario.longestHandover().toMillis());
    }
    System.out.printf(
        "deployments: %,d seeds (%,d h virtual), %,d terms, %,d resets, longest handover %d ms%n",
        SEEDS, Duration.ofNanos(virtualNanos).toHours(), terms, resets, handoverMillis);
    assertEquals("", String.join("\n", failures));
  }
}
