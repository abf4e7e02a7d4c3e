package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.simulator.scenario.CommsScenario;
import dev.starling.testkit.scenario.Fault;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Under all faults, messages arrive at most once, in order and as far as the link quality allows.
 * Critical messages always arrive.
 */
@Tag("full")
class CommsFaultsTest {
  private static final boolean LONG = Boolean.getBoolean("starling.long");
  private static final int SEEDS = Integer.getInteger("starling.seeds", LONG ? 1_500 : 12);

  static CommsScenario scenario(long seed, boolean printed) {
    SplittableRandom random = new SplittableRandom(~seed);
    Set<Fault> faults = EnumSet.allOf(Fault.class);
    if (random.nextInt(3) > 0) {
      faults.removeIf(fault -> random.nextBoolean());
    }
    int nodes = 3 + random.nextInt(4);
    Duration length = Duration.ofSeconds(10 + random.nextInt(30));
    return new CommsScenario(seed, nodes, faults, length, printed);
  }

  @Test
  @Tag("smoke")
  void messagesFollowTheRulesUnderFaults() {
    Long one = Long.getLong("starling.seed");
    if (one != null) {
      scenario(one, true).run();
      return;
    }
    Map<Priority, Long> received = new EnumMap<>(Priority.class);
    long sent = 0;
    long delivered = 0;
    for (long seed = Seeds.FIRST; seed < Seeds.FIRST + SEEDS; seed++) {
      CommsScenario scenario = scenario(seed, false);
      try {
        scenario.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "seed " + seed + "; to print its steps: -Dtest=CommsFaultsTest -Dstarling.seed=" + seed,
            e);
      }
      sent += scenario.messageLog().sent();
      delivered += scenario.messageLog().count(Priority.CRITICAL, SendOutcome.Kind.DELIVERED);
      for (Priority priority : Priority.values()) {
        received.merge(
            priority, scenario.messageLog().count(priority, SendOutcome.Kind.DROPPED), Long::sum);
      }
    }
    System.out.printf(
        "comms under faults: %,d seeds, %,d messages, %,d critical ones delivered, dropped %s%n",
        SEEDS, sent, delivered, received);
    assertTrue(delivered > 0 && received.values().stream().allMatch(count -> count > 0));
  }

  @Test
  void sameSeedGivesSameRun() {
    for (long seed = 0; seed < 3; seed++) {
      assertEquals(fingerprint(seed), fingerprint(seed), "seed " + seed);
    }
  }

  private static String fingerprint(long seed) {
    CommsScenario scenario = scenario(seed, false);
    scenario.run();
    return scenario.world().trace().fingerprint();
  }
}
