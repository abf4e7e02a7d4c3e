package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.simulator.scenario.LockScenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Through all deployments and faults a lock has at most one holder, and finds the next one. */
@Tag("full")
class LockFaultsTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 10_000 : 20);

  @Test
  @Tag("smoke")
  void oneHolderThroughEveryDeployment() {
    Long one = Long.getLong("starling.seed");
    if (one != null) {
      new LockScenario(one, true).run();
      return;
    }
    List<String> failures = new ArrayList<>();
    long grants = 0;
    long terms = 0;
    long virtualNanos = 0;
    for (long seed = Seeds.FIRST; seed < Seeds.FIRST + SEEDS && failures.size() < 10; seed++) {
      LockScenario scenario = new LockScenario(seed, false);
      try {
        scenario.run();
      } catch (AssertionError | RuntimeException e) {
        failures.add("-Dstarling.seed=" + seed + ": " + e);
      }
      grants += scenario.grants();
      terms += scenario.deployment().terms();
      virtualNanos += scenario.deployment().world().nowNanos();
    }
    System.out.printf(
        "locks: %,d seeds (%,d h virtual), %,d leases, %,d terms%n",
        SEEDS, Duration.ofNanos(virtualNanos).toHours(), grants, terms);
    assertEquals("", String.join("\n", failures));
  }
}
