package dev.starling.simulator.scenario;

import dev.starling.core.api.Priority;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.config.WaitForAbsent;
import dev.starling.simulator.check.MessageLog;
import dev.starling.testkit.check.HealthChecker;
import dev.starling.testkit.scenario.Fault;
import dev.starling.testkit.scenario.FaultSource;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * A random scenario for messages. Nodes send each other messages of all priorities under faults.
 * Then all faults end, and waiting critical messages must arrive.
 */
public final class CommsScenario {
  private static final Duration RECONNECTED_WITHIN = Duration.ofSeconds(90);
  private static final Duration DRAINED_WITHIN = Duration.ofMinutes(2);

  /** The next probe may be due in 8 s, and message handlers may have a backlog. */
  private static final Duration GRACE = Duration.ofSeconds(15);

  private static final int LARGE_BYTES = 3_000;
  private static final List<Priority> PRIORITIES = List.of(Priority.values());

  private final SplittableRandom random;
  private final Duration length;
  private final World world;
  private final FaultSource faults;
  private final MessageLog messageLog;
  private final CommsConfig config;
  private final List<String> names = new ArrayList<>();
  private final boolean faultFree;
  private boolean over;

  /**
   * Creates a scenario; {@link #run} starts it.
   *
   * @param length virtual time during which faults occur
   */
  public CommsScenario(long seed, int nodes, Set<Fault> kinds, Duration length, boolean printed) {
    this.random = new SplittableRandom(seed);
    this.length = length;
    this.config =
        new CommsConfig(
            Duration.ofMillis(random.nextInt(3_000, 60_000)),
            Duration.ofSeconds(5),
            random.nextInt(3) == 0 ? 20 : 10_000,
            64L << 20,
            256L << 20,
            256L << 20,
            1 << 20,
            WaitForAbsent.WITH_LEAVES,
            /* pacing= */ true);
    this.messageLog = new MessageLog(config.criticalDeadline());
    this.world =
        new World(
            new WorldSettings(
                seed,
                random.nextInt(3) == 0,
                printed,
                OverlayConfig.DEFAULT,
                config,
                List.of(HealthChecker::new, messageLog::observe)));
    for (int i = 0; i < nodes; i++) {
      names.add("n" + i);
      world.add("n" + i);
    }
    this.faults = new FaultSource(world, random.split(), kinds);
    this.faultFree = kinds.isEmpty();
  }

  public World world() {
    return world;
  }

  public MessageLog messageLog() {
    return messageLog;
  }

  /**
   * Runs the scenario.
   *
   * @throws AssertionError if a node violates a rule
   */
  public void run() {
    makeLinksDiffer();
    for (String node : names) {
      world.start(node);
      world.advance(Duration.ofMillis(random.nextInt(500)));
    }
    sendSoon();
    long endNanos = world.nowNanos() + length.toNanos();
    if (!faultFree) {
      scheduleFault(endNanos);
    }
    world.advance(length);
    faults.end();
    if (!world.advanceUntil(world::isFullyConnected, RECONNECTED_WITHIN)) {
      throw new AssertionError("not all nodes are connected: " + world.missingLinks());
    }
    long connectedNanos = world.nowNanos();
    world.advance(Duration.ofSeconds(3));
    over = true;
    world.advance(config.criticalDeadline().plus(GRACE));
    // Messages without a deadline can still wait on a link whose delay varies much.
    world.advanceUntil(messageLog::hasAllOutcomes, DRAINED_WITHIN);
    messageLog.checkFinalState(world, connectedNanos, GRACE.toNanos());
  }

  /** Gives each link a random maximum delay between 2 ms and 1.5 s. */
  private void makeLinksDiffer() {
    for (String a : names) {
      for (String b : names) {
        if (a.compareTo(b) < 0) {
          changeLink(a, b);
        }
      }
    }
  }

  private void changeLink(String a, String b) {
    int[] most = {2, 20, 60, 300, 1_500};
    int kind = random.nextInt(8);
    world.setLatency(a, b, Duration.ofMillis(most[Math.max(0, kind - 3)]));
  }

  private void scheduleFault(long endNanos) {
    world
        .eventQueue()
        .after(
            random.nextLong(1_500_000_000),
            () -> {
              if (world.nowNanos() < endNanos) {
                faults.inject();
                if (random.nextInt(3) == 0) {
                  changeLink(any(), any());
                }
                scheduleFault(endNanos);
              }
            });
  }

  private void sendSoon() {
    world
        .eventQueue()
        .after(
            random.nextLong(200_000_000),
            () -> {
              if (!over) {
                send(any(), any(), random.nextInt(4) == 0 ? random.nextInt(40) : 1);
                sendSoon();
              }
            });
  }

  private void send(String from, String to, int count) {
    SimulatedProcess process = world.process(from);
    if (process == null) {
      return;
    }
    for (int i = 0; i < count; i++) {
      Priority priority =
          random.nextBoolean() ? Priority.CRITICAL : PRIORITIES.get(random.nextInt(4));
      int bytes = random.nextInt(20) == 0 ? LARGE_BYTES : 20;
      process.input(
          CoreInput.of(CoreInput.Kind.SEND, to),
          (core, now) ->
              messageLog.checker(process).send(now, to, priority, bytes, config.maxQueued()));
    }
  }

  private String any() {
    return names.get(random.nextInt(names.size()));
  }
}
