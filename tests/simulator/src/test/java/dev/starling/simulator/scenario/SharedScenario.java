package dev.starling.simulator.scenario;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.value.SharedKey;
import dev.starling.simulator.check.SharedLog;
import dev.starling.testkit.check.HealthChecker;
import dev.starling.testkit.scenario.Fault;
import dev.starling.testkit.scenario.FaultSource;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * A random scenario for named maps, sets and counters: three to seven nodes write under faults,
 * also entries that expire. Then all faults end, and all nodes must have the same contents in time.
 */
public final class SharedScenario {
  /** Longer than the longest pause between two dials, plus the timeout of a dial. */
  private static final Duration RECONNECTED_WITHIN = Duration.ofSeconds(105);

  private static final Duration LONGEST_LIFE = Duration.ofSeconds(30);

  /** Time for the last removals of expired entries, and for waits after restarts. */
  private static final Duration AFTERWARDS = LONGEST_LIFE.plusSeconds(15);

  /** Time until a node removes an entry that it has not written. */
  private static final Duration REMOVED_WITHIN = Duration.ofSeconds(3);

  private static final int KEYS = 3;

  private final SplittableRandom random;
  private final SharedLog log = new SharedLog();
  private final World world;
  private final FaultSource faults;
  private final List<String> names;
  private long numbers;

  /** Creates a scenario; {@link #run} starts it. */
  public SharedScenario(long seed, boolean printed) {
    this.random = new SplittableRandom(seed);
    this.world =
        new World(
            new WorldSettings(
                seed,
                random.nextInt(3) == 0,
                printed,
                OverlayConfig.DEFAULT.withIntervals(
                    Duration.ofMillis(random.nextInt(50, 600)),
                    Duration.ofMillis(random.nextInt(2_000, 15_000))),
                false,
                List.of(HealthChecker::new, log::observe)));
    int nodes = 3 + random.nextInt(5);
    for (int i = 0; i < nodes; i++) {
      world.add("n" + i);
    }
    this.names = List.copyOf(world.nodes());
    this.faults = new FaultSource(world, random.split(), kinds());
  }

  /**
   * After a restart from a disk, expiry times are computed from wall clocks, which must then be
   * correct.
   */
  private Set<Fault> kinds() {
    Set<Fault> kinds = EnumSet.complementOf(EnumSet.of(Fault.STORAGE));
    kinds.remove(random.nextBoolean() ? Fault.DISK : Fault.CLOCK);
    if (random.nextInt(3) > 0) {
      kinds.removeIf(fault -> random.nextBoolean());
    }
    kinds.add(Fault.PARTITION);
    return kinds;
  }

  public SharedLog log() {
    return log;
  }

  public World world() {
    return world;
  }

  /**
   * Runs the scenario.
   *
   * @throws AssertionError if a node violates a rule
   */
  public void run() {
    for (String node : names) {
      world.start(node);
      world.advance(Duration.ofMillis(random.nextInt(300)));
    }
    long endNanos = world.nowNanos() + Duration.ofSeconds(random.nextInt(10, 40)).toNanos();
    while (world.nowNanos() < endNanos) {
      world.advance(Duration.ofMillis(random.nextInt(300)));
      if (random.nextInt(6) == 0) {
        faults.inject();
      }
      write();
    }
    faults.end();
    settle();
    expireOnTheLastNode();
    world.healAll();
    settle();
    world.advance(AFTERWARDS);
    if (!log.isEqualEverywhere()) {
      throw new AssertionError("replicas were equal, but differ again");
    }
    log.checkFinalState();
  }

  private void settle() {
    if (!world.advanceUntil(
        () -> world.isFullyConnected() && log.isEqualEverywhere(), RECONNECTED_WITHIN)) {
      throw new AssertionError(RECONNECTED_WITHIN + " after the end of faults, replicas differ");
    }
  }

  /**
   * A node that receives an entry long after it was written, and then remains alone, must remove it
   * in time.
   */
  private void expireOnTheLastNode() {
    String last = names.get(0);
    SharedKey place = new SharedKey(SharedKind.MAP, "expires", "last");
    long endNanos = world.nowNanos() + LONGEST_LIFE.toNanos();
    log.put(world.requireProcess(names.get(1)), place, Value.of(++numbers), LONGEST_LIFE);
    world.advance(LONGEST_LIFE.dividedBy(2));
    world.kill(last);
    world.start(last);
    settle();
    names.stream().skip(1).forEach(world::kill);
    if (world.nowNanos() > endNanos) {
      return; // It took too long to connect.
    }
    world.advance(Duration.ofNanos(endNanos - world.nowNanos()));
    check(last, place, true);
    world.advance(REMOVED_WITHIN);
    check(last, place, false);
  }

  private void check(String node, SharedKey place, boolean isPresent) {
    OverlayKey key = place.toOverlayKey();
    boolean found = world.requireProcess(node).core().overlay().snapshot().store().get(key) != null;
    if (found != isPresent) {
      throw new AssertionError(node + (found ? " still" : " no longer") + " has " + place);
    }
  }

  /** Performs one operation, often on several nodes at once. */
  private void write() {
    int operation = random.nextInt(10);
    SharedKind kind = random.nextBoolean() ? SharedKind.MAP : SharedKind.SET;
    String key = "k" + random.nextInt(KEYS);
    for (int i = random.nextInt(4) == 0 ? 3 : 1; i > 0; i--) {
      SimulatedProcess process = world.process(names.get(random.nextInt(names.size())));
      if (process == null) {
        continue;
      }
      if (operation < 3) {
        log.count(process, "c" + random.nextInt(2), random.nextLong(-5, 10) * 2 + 1);
      } else if (operation < 5) {
        log.remove(process, new SharedKey(kind, operation == 3 ? "keeps" : "expires", key));
      } else if (operation < 8) {
        log.put(process, new SharedKey(kind, "keeps", key), Value.of(++numbers), Duration.ZERO);
      } else {
        long millis = random.nextLong(1, LONGEST_LIFE.toMillis());
        boolean expires = random.nextInt(4) > 0;
        log.put(
            process,
            new SharedKey(kind, "expires", key),
            Value.of(++numbers),
            expires ? Duration.ofMillis(millis) : Duration.ZERO);
      }
    }
  }
}
