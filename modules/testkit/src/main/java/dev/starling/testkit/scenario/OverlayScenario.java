package dev.starling.testkit.scenario;

import dev.starling.core.config.DurableAcks;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.config.OverlayMemory;
import dev.starling.core.value.OverlayLimits;
import dev.starling.testkit.check.HealthChecker;
import dev.starling.testkit.check.WriteLog;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.DoubleConsumer;

/**
 * A random scenario for the overlay. Nodes write under faults while the safety rules are checked.
 * Then all faults end, and all replicas must become equal in time.
 */
public final class OverlayScenario {
  /** Longer than the longest pause between two dials, plus the timeout of a dial. */
  private static final Duration RECONNECTED_WITHIN = Duration.ofSeconds(90);

  /** Time for a slow sync, plus the longest pause before the node writes its journal again. */
  private static final Duration KEPT_WITHIN = Duration.ofSeconds(20);

  private static final Duration AFTERWARDS = Duration.ofSeconds(2);
  private static final int STEPS = 100;
  private static final int[] MAX_RECORDS = {4, 16, 256, 65_536};
  private static final int FEW_NODES = 7;

  /** From this size on, nodes know all names at the start, since gossip would take too long. */
  private static final int MANY_NODES = 100;

  /** Nodes of a large swarm handle their inputs in batches, at this interval. */
  private static final Duration TURN_OF_MANY = Duration.ofMillis(4);

  /** Larger than a usual range, so that a snapshot needs many ranges. */
  private static final int LARGE_BYTES = 17_000;

  /** Enough for about five entries, so that nodes refuse writes. The changes of others fit. */
  private static final OverlayMemory LITTLE_MEMORY = new OverlayMemory(2_500, 1L << 30);

  private final SplittableRandom random;
  private final Duration length;
  private final WriteLog writeLog = new WriteLog();
  private final World world;
  private final OverlayConfig config;
  private final FaultSource faults;
  private final Workload workload;
  private final boolean faultFree;
  private final boolean large;
  private Duration healedWithin = Duration.ZERO;

  /**
   * Creates a scenario; {@link #run} starts it.
   *
   * @param length virtual time during which faults occur
   */
  public OverlayScenario(long seed, int nodes, Set<Fault> kinds, Duration length, boolean printed) {
    this(seed, nodes, 0, kinds, length, printed);
  }

  /** The same, in which the last nodes are leaves, each with some of the others as its bases. */
  public OverlayScenario(
      long seed, int nodes, int leaves, Set<Fault> kinds, Duration length, boolean printed) {
    this.random = new SplittableRandom(seed);
    this.length = length;
    this.config =
        new OverlayConfig(
            OverlayLimits.DEFAULT,
            seed % 8 == 0 ? LITTLE_MEMORY : OverlayConfig.DEFAULT.memory(),
            Duration.ofMillis(random.nextInt(50, 600)),
            Duration.ofMillis(random.nextInt(2_000, 15_000)),
            MAX_RECORDS[random.nextInt(MAX_RECORDS.length)],
            random.nextInt(3) == 0 ? 4_000 : 32L << 20,
            OverlayConfig.DEFAULT.replicaRetention(),
            DurableAcks.OFF);
    this.world =
        new World(
            new WorldSettings(
                seed,
                nodes >= MANY_NODES || random.nextInt(3) == 0,
                printed,
                config,
                kinds.contains(Fault.STORAGE),
                List.of(HealthChecker::new, writeLog::observe)));
    world.disks().onLoss(writeLog::diskLost);
    if (nodes >= MANY_NODES) {
      world.collectInputs(TURN_OF_MANY);
    }
    for (int i = 0; i < nodes; i++) {
      world.add("n" + i);
      if (i >= nodes - leaves) {
        makeLeaf("n" + i, nodes - leaves);
      } else if (random.nextInt(10) == 0) {
        world.hide("n" + i);
      }
    }
    this.faults = new FaultSource(world, random.split(), kinds);
    this.faultFree = kinds.isEmpty();
    long gapNanos = nodes >= MANY_NODES ? 200_000_000 : 400_000_000;
    this.large = nodes < MANY_NODES && random.nextInt(5) == 0;
    int ids = (large ? 8 : 2) + random.nextInt(2 + nodes / 10);
    this.workload =
        new Workload(world, writeLog, random.split(), ids, large ? LARGE_BYTES : 100, gapNanos);
  }

  private void makeLeaf(String node, int bases) {
    Duration sync = Duration.ofMillis(random.nextInt(100, 4_000));
    world.nat(node);
    world.setLeaf(
        node,
        HealthConfig.DEFAULT,
        config.withIntervals(sync, config.antiEntropyInterval()),
        random
            .ints(bases, 0, bases)
            .distinct()
            .mapToObj(base -> "n" + base)
            .toArray(String[]::new));
  }

  public World world() {
    return world;
  }

  public WriteLog writeLog() {
    return writeLog;
  }

  public Map<Fault, Integer> injected() {
    return faults.injected();
  }

  /** Returns the time between the end of all faults and the moment when all replicas were equal. */
  public Duration healedWithin() {
    return healedWithin;
  }

  /**
   * Runs the scenario.
   *
   * @param progress receives the completed share of the length, 0 to 1
   * @throws AssertionError if a node violates a rule
   */
  public void run(DoubleConsumer progress) {
    makeLinksDiffer();
    startAll();
    workload.begin();
    long beginNanos = world.nowNanos();
    if (!faultFree) {
      scheduleFault(beginNanos + length.toNanos());
    }
    for (int step = 1; step <= STEPS; step++) {
      world.advance(length.dividedBy(STEPS));
      progress.accept((double) step / STEPS);
    }
    workload.end();
    faults.end();
    settle();
  }

  private void makeLinksDiffer() {
    boolean alike = !large && random.nextInt(3) > 0;
    if (alike || world.nodes().size() >= MANY_NODES) {
      return;
    }
    for (String a : world.nodes()) {
      for (String b : world.nodes()) {
        if (a.compareTo(b) < 0) {
          world.setLatency(a, b, Duration.ofMillis(random.nextInt(1, 100)));
        }
      }
    }
  }

  private void startAll() {
    for (String node : world.nodes()) {
      world.start(node);
      if (world.nodes().size() < MANY_NODES) {
        world.advance(Duration.ofMillis(random.nextInt(2_000 / world.nodes().size() + 2)));
      }
    }
  }

  private void scheduleFault(long endNanos) {
    int manyMillis = Math.max(50, 3_000 * FEW_NODES / Math.max(FEW_NODES, world.nodes().size()));
    int millis = random.nextInt(4) == 0 ? random.nextInt(50) : random.nextInt(manyMillis);
    world
        .eventQueue()
        .after(
            millis * 1_000_000L,
            () -> {
              if (world.nowNanos() < endNanos) {
                faults.inject();
                scheduleFault(endNanos);
              }
            });
  }

  private void settle() {
    long healedNanos = world.nowNanos();
    Duration bound = RECONNECTED_WITHIN.plus(config.antiEntropyInterval());
    if (!world.advanceUntil(world::isEverythingStored, KEPT_WITHIN)) {
      throw new AssertionError(
          KEPT_WITHIN + " after the end of all disk faults, a write still waits");
    }
    if (!world.advanceUntil(writeLog::isEqualEverywhere, bound)) {
      throw new AssertionError(
          bound + " after the end of all faults, replicas differ: " + writeLog.differences());
    }
    healedWithin = Duration.ofNanos(world.nowNanos() - healedNanos);
    writeLog.checkFinalState();
    world.advance(AFTERWARDS);
    if (!writeLog.isEqualEverywhere()) {
      throw new AssertionError("replicas were equal, but differ again: " + writeLog.differences());
    }
    writeLog.checkFinalState();
  }
}
