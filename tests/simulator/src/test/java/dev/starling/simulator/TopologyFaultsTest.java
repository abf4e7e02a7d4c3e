package dev.starling.simulator;

import dev.starling.simulator.scenario.TopologyScenario;
import dev.starling.testkit.world.ElectionBug;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Under all faults, every node follows the rules of elections. Afterwards all nodes agree on one
 * commander.
 */
@Tag("full")
class TopologyFaultsTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 3_000 : 15);
  private static final int WORKERS = 2;

  @Test
  @Tag("smoke")
  void allNodesAgreeOnACommanderAfterFaults() throws InterruptedException {
    Long one = Long.getLong("starling.seed");
    if (one != null) {
      new TopologyScenario(one, true, ElectionBug.NONE).run();
      return;
    }
    AtomicReference<AssertionError> failed = new AtomicReference<>();
    AtomicLong next = new AtomicLong(Seeds.FIRST);
    Totals totals = new Totals();
    Thread[] workers = new Thread[WORKERS];
    for (int i = 0; i < WORKERS; i++) {
      workers[i] =
          new Thread(() -> {
            for (long seed = next.getAndIncrement();
                seed < Seeds.FIRST + SEEDS && failed.get() == null;
                seed = next.getAndIncrement()) {
              run(seed, totals, failed);
            }
          });
      workers[i].start();
    }
    for (Thread worker : workers) {
      worker.join();
    }
    totals.print();
    if (failed.get() != null) {
      throw failed.get();
    }
  }

  private static void run(long seed, Totals totals, AtomicReference<AssertionError> failed) {
    TopologyScenario scenario = new TopologyScenario(seed, false, ElectionBug.NONE);
    try {
      scenario.run();
      totals.add(scenario);
    } catch (AssertionError | RuntimeException e) {
      failed.compareAndSet(
          null,
          new AssertionError(
              "seed "
                  + seed
                  + "; to print its steps: mvn -pl tests/simulator -am test"
                  + " -Dtest=TopologyFaultsTest -Dsurefire.failIfNoSpecifiedTests=false"
                  + " -Dstarling.seed="
                  + seed,
              e));
    }
  }

  private static final class Totals {
    private long seeds;
    private long elections;
    private Duration virtual = Duration.ZERO;
    private Duration agreed = Duration.ZERO;

    synchronized void add(TopologyScenario scenario) {
      seeds++;
      elections += scenario.elections();
      virtual = virtual.plusNanos(scenario.world().nowNanos());
      Duration taken = scenario.agreedWithin();
      agreed = taken.compareTo(agreed) > 0 ? taken : agreed;
    }

    synchronized void print() {
      System.out.printf(
          "topology under faults: %,d seeds (%d min virtual), %,d elections, agreed within %.1f"
              + " s%n",
          seeds, virtual.toMinutes(), elections, agreed.toMillis() / 1e3);
    }
  }
}
