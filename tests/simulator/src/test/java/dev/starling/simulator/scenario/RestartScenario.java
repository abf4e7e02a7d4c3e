package dev.starling.simulator.scenario;

import dev.starling.core.api.OverlayKind;
import dev.starling.core.config.OverlayConfig;
import dev.starling.testkit.check.HealthChecker;
import dev.starling.testkit.check.WriteLog;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A random scenario in which one of three nodes restarts many times and writes after each restart.
 * The version vectors must stay small, no write may be lost, and no removed value may come back.
 */
public final class RestartScenario {
  private static final Duration RETENTION = Duration.ofSeconds(20);
  private static final Duration ANTI_ENTROPY = Duration.ofSeconds(2);

  /**
   * Time for all nodes to send their version vectors three times, with one or two faults between.
   */
  private static final Duration SLACK = Duration.ofSeconds(60);

  /** Longer than the longest pause between two dials, plus the timeout of a dial. */
  private static final Duration RECONNECTED_WITHIN = Duration.ofSeconds(90);

  private static final int MIN_LIFE_MILLIS = 1_500;
  private static final int MAX_LIFE_MILLIS = 4_000;
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final String RESTARTED = "c";

  /** Well below {@link #RETENTION}, including the time to reconnect. */
  private static final int MAX_FAULT_MILLIS = 3_000;

  /** Two entries for each node, and one for each incarnation that ended recently. */
  public static final int MAX_ENTRIES =
      2 * NODES.size() + (int) (RETENTION.plus(SLACK).toMillis() / MIN_LIFE_MILLIS);

  private final SplittableRandom random;
  private final int restarts;
  private final boolean withFaults;
  private final WriteLog writeLog = new WriteLog();
  private final World world;
  private long numbers;
  private int mostEntries;

  /**
   * Creates a scenario; {@link #run} starts it.
   *
   * @param restarts the number of restarts
   * @param withFaults whether to cut links, suspend processes and set clocks back meanwhile
   */
  public RestartScenario(long seed, int restarts, boolean withFaults, boolean printed) {
    this.random = new SplittableRandom(seed);
    this.restarts = restarts;
    this.withFaults = withFaults;
    OverlayConfig config =
        OverlayConfig.DEFAULT
            .withIntervals(Duration.ofMillis(200), ANTI_ENTROPY)
            .withReplicaRetention(RETENTION);
    this.world =
        new World(
            new WorldSettings(
                seed,
                true,
                printed,
                config,
                false,
                List.of(HealthChecker::new, writeLog::observe)));
    world.add(NODES.toArray(String[]::new));
  }

  public World world() {
    return world;
  }

  public WriteLog writeLog() {
    return writeLog;
  }

  /** Returns the size of the largest version vector that any node had. */
  public int mostEntries() {
    return mostEntries;
  }

  /**
   * Runs the scenario.
   *
   * @throws AssertionError if a node violates a rule
   */
  public void run() {
    world.start(NODES.toArray(String[]::new));
    world.advance(Duration.ofSeconds(3));
    for (int restart = 0; restart < restarts; restart++) {
      restart();
      write(RESTARTED);
      injectFault();
      world.advance(millis(1, 1_000));
      write(NODES.get(random.nextInt(NODES.size())));
      world.advance(millis(MIN_LIFE_MILLIS, MAX_LIFE_MILLIS));
      measure();
    }
    world.healAll();
    settle();
    world.advance(RETENTION.plus(SLACK));
    settle();
    measure();
    int entries = entries(RESTARTED);
    if (entries > 2 * NODES.size()) {
      throw new AssertionError(entries + " entries are left: " + writeLog.differences());
    }
  }

  private void restart() {
    if (random.nextBoolean()) {
      world.leave(RESTARTED);
    } else {
      world.kill(RESTARTED);
    }
    if (random.nextInt(4) == 0) {
      world.advance(millis(1, 500));
    }
    if (withFaults && random.nextInt(5) == 0) {
      world.clockOf(RESTARTED).step(-1_000L * random.nextInt(1, 3_600));
    } else {
      world.clockOf(RESTARTED).correct();
    }
    world.start(RESTARTED);
  }

  private void injectFault() {
    if (!withFaults || random.nextInt(3) > 0) {
      return;
    }
    String node = NODES.get(random.nextInt(NODES.size()));
    String other = NODES.get(random.nextInt(NODES.size()));
    Duration length = millis(50, MAX_FAULT_MILLIS);
    switch (random.nextInt(5)) {
      case 0 -> {
        world.stop(node);
        world.eventQueue().after(length.toNanos(), () -> world.resume(node));
      }
      case 1 -> world.reset(node, other);
      case 2 -> world.stall(node, other, length);
      default -> {
        if (!node.equals(other)) {
          world.cut(node, other);
          world.eventQueue().after(length.toNanos(), () -> world.heal(node, other));
        }
      }
    }
  }

  /**
   * Writes or removes one of a few ids, so that most operations replace one of another incarnation.
   */
  private void write(String node) {
    SimulatedProcess process = world.process(node);
    if (process != null) {
      String id = "id" + random.nextInt(12);
      boolean removal = random.nextInt(4) == 0;
      process.input(
          CoreInput.of(CoreInput.Kind.WRITE, id),
          (core, now) ->
              writeLog
                  .checker(process)
                  .write(
                      now, OverlayKind.ENTITY, id, removal ? null : WriteLog.value(++numbers, "")));
    }
  }

  private void measure() {
    for (String node : NODES) {
      mostEntries = Math.max(mostEntries, entries(node));
    }
    if (mostEntries > MAX_ENTRIES) {
      throw new AssertionError(
          "a vector has " + mostEntries + " entries, at most " + MAX_ENTRIES + " are expected");
    }
  }

  private int entries(String node) {
    return world.requireProcess(node).core().overlay().snapshot().vector().size();
  }

  private void settle() {
    if (!world.advanceUntil(writeLog::isEqualEverywhere, RECONNECTED_WITHIN)) {
      throw new AssertionError("replicas differ: " + writeLog.differences());
    }
    writeLog.checkFinalState();
  }

  private Duration millis(int from, int to) {
    return Duration.ofMillis(random.nextInt(from, to));
  }
}
