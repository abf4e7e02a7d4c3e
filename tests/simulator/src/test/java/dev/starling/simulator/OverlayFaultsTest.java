package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.testkit.scenario.Fault;
import dev.starling.testkit.scenario.Simulation;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Under all faults, every node has the state that the log of operations requires. Afterwards all
 * nodes have all operations that any node still had.
 */
@Tag("full")
class OverlayFaultsTest {
  private static final boolean LONG = Boolean.getBoolean("starling.long");
  private static final int SEEDS = Integer.getInteger("starling.seeds", 16);
  private static final Duration LONG_TIME =
      Duration.ofMinutes(Integer.getInteger("starling.minutes", 4));
  private static final int WORKERS = 2;

  /**
   * Returns a plan with five to nine nodes and some or all faults. A third of the seeds use disks.
   */
  static Simulation.Plan plan(long seed) {
    SplittableRandom random = new SplittableRandom(~seed);
    Set<Fault> faults = EnumSet.complementOf(EnumSet.of(Fault.STORAGE));
    if (random.nextInt(3) > 0) {
      faults.removeIf(fault -> random.nextBoolean());
    }
    int nodes = 5 + random.nextInt(5);
    Duration length = Duration.ofSeconds(8 + random.nextInt(18));
    if (random.nextInt(3) == 0) {
      faults.add(Fault.STORAGE);
    }
    return new Simulation.Plan(nodes, seed, faults, length);
  }

  @Test
  @Tag("smoke")
  void replicasConvergeWithoutLossAfterFaults() throws InterruptedException {
    Long one = Long.getLong("starling.seed");
    if (one != null) {
      assertNull(new Simulation(plan(one), true).run().violation());
      return;
    }
    Totals totals = new Totals();
    runSeeds(totals);
    totals.print();
    Simulation.Report failed = totals.failed.get();
    if (failed != null) {
      long seed = failed.plan().seed();
      throw new AssertionError(
          "seed "
              + seed
              + "; to print its steps: mvn -pl tests/simulator -am test -Dtest=OverlayFaultsTest"
              + " -Dsurefire.failIfNoSpecifiedTests=false -Dstarling.seed="
              + seed,
          failed.violation());
    }
    if (LONG || SEEDS >= 16) {
      assertEquals(EnumSet.allOf(Fault.class), totals.injected.keySet());
      assertTrue(totals.unheld > 0, "no seed ever lost the only replica of a write");
    }
  }

  /** Runs seeds in turn: a fixed number of them or, in the long form, for a fixed time. */
  private static void runSeeds(Totals totals) throws InterruptedException {
    long endNanos = System.nanoTime() + LONG_TIME.toNanos();
    AtomicLong next = new AtomicLong(Seeds.FIRST);
    Thread[] workers = new Thread[WORKERS];
    for (int i = 0; i < WORKERS; i++) {
      workers[i] =
          new Thread(() -> {
            while (totals.failed.get() == null) {
              long seed = next.getAndIncrement();
              if (LONG ? System.nanoTime() - endNanos > 0 : seed >= Seeds.FIRST + SEEDS) {
                return;
              }
              totals.add(new Simulation(plan(seed)).run());
            }
          });
      workers[i].start();
    }
    for (Thread worker : workers) {
      worker.join();
    }
  }

  @Test
  @Tag("long")
  void sameSeedGivesSameRun() {
    for (long seed = 0; seed < 5; seed++) {
      assertEquals(fingerprint(seed), fingerprint(seed), "seed " + seed);
    }
    assertNotEquals(fingerprint(1), fingerprint(2));
  }

  private static String fingerprint(long seed) {
    return new Simulation(plan(seed)).run().fingerprint();
  }

  private static final class Totals {
    final AtomicReference<Simulation.Report> failed = new AtomicReference<>();
    final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);
    private final long startNanos = System.nanoTime();
    private long seeds;
    private long operations;
    private long unheld;
    private long comparisons;
    private Duration virtual = Duration.ZERO;
    private Duration healed = Duration.ZERO;

    synchronized void add(Simulation.Report report) {
      if (report.violation() != null) {
        failed.compareAndSet(null, report);
      }
      seeds++;
      report.injected().forEach((fault, times) -> injected.merge(fault, times, Integer::sum));
      operations += report.operations();
      unheld += report.unheld();
      comparisons += report.comparisons();
      virtual = virtual.plus(report.virtual());
      healed = report.healed().compareTo(healed) > 0 ? report.healed() : healed;
    }

    synchronized void print() {
      System.out.printf(
          "overlay under faults: %,d seeds in %d s (%d min virtual), faults %s,"
              + " %,d operations (%,d lost with their only replica), %,d comparisons with the log,"
              + " healed within %.1f s%n",
          seeds,
          Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(),
          virtual.toMinutes(),
          injected,
          operations,
          unheld,
          comparisons,
          healed.toMillis() / 1e3);
    }
  }
}
