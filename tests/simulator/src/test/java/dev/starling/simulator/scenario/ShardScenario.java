package dev.starling.simulator.scenario;

import dev.starling.core.api.Token;
import dev.starling.core.lock.client.Ownership;
import dev.starling.core.lock.client.ShardClaim;
import dev.starling.simulator.check.LockChecker;
import dev.starling.simulator.check.ShardChecker;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.Shutdown;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A group of shards on all instances of a {@link DeploymentScenario}, on clocks of different
 * speeds. {@link ShardChecker} watches throughout. After the random history comes a rollout, which
 * may change the count, and then single joins, leaves and faults. Each of these must end in
 * balance, move only what it must, and leave no shard without an owner for two leases.
 */
public final class ShardScenario implements DeploymentScenario.Service {
  private static final List<Integer> COUNTS = List.of(1, 2, 7, 12, 16);
  private static final Duration SAMPLE = Duration.ofMillis(20);
  private static final Duration BALANCED_WITHIN = Duration.ofMinutes(1);
  private static final Duration NOTICED_WITHIN = Duration.ofSeconds(10);
  private static final int SINGLE_STEPS = 3;
  private static final long MAX_STOP_NANOS = 100_000_000;

  /** The longest time without an owner after a join or leave, if the tasks obey. */
  private static final Duration HANDOVER = Duration.ofMillis(600);

  private final SplittableRandom random;
  private final ShardChecker checker = new ShardChecker();
  private final DeploymentScenario deployment;
  private final Orchestrator orchestrator;
  private final World world;

  /** Whether some tasks ignore the end of their term. */
  private final boolean stubborn;

  private final Duration lease;
  private int count;
  private double longestGapLeases;
  private long survivorsRestarted;

  /** Creates a scenario; {@link #run} starts it. */
  public ShardScenario(long seed, boolean printed) {
    random = new SplittableRandom(~seed);
    count = COUNTS.get(random.nextInt(COUNTS.size()));
    stubborn = random.nextInt(4) == 0;
    lease = Duration.ofSeconds(random.nextBoolean() ? 2 : 5);
    deployment = new DeploymentScenario(seed, printed, 1, this);
    orchestrator = deployment.orchestrator();
    world = deployment.world();
  }

  public World world() {
    return world;
  }

  /** Returns the number of terms of all shards. */
  public long terms() {
    return checker.terms();
  }

  /** Returns the longest time without an owner in the single steps, in leases. */
  public double longestGapLeases() {
    return longestGapLeases;
  }

  /** Returns whether the commander's lease is in a store. */
  public boolean hasLeaseStore() {
    return deployment.hasLeaseStore();
  }

  /** Returns in how many single steps an election has cost the other nodes their terms. */
  public long survivorsRestarted() {
    return survivorsRestarted;
  }

  /**
   * Runs the scenario.
   *
   * @throws AssertionError if a promise of the shards or of the election is broken
   */
  public void run() {
    deployment.run();
    awaitBalance();
    world.setLease(lease);
    count = random.nextInt(3) == 0 ? COUNTS.get(random.nextInt(COUNTS.size())) : count;
    List<String> old = orchestrator.instances();
    for (int i = 0; i < 3; i++) {
      orchestrator.awaitReady(List.of(orchestrator.start()));
      orchestrator.stop(old.subList(i * old.size() / 3, (i + 1) * old.size() / 3));
    }
    for (int step = 0; step < SINGLE_STEPS; step++) {
      while (orchestrator.instances().size() < 3) {
        orchestrator.start();
      }
      deployment.settle();
      awaitBalance();
      singleStep(deployment.commanderFirst().get(0));
    }
  }

  private void singleStep(String victim) {
    Map<String, List<Integer>> before = checker.owners(orchestrator.instances());
    long termsBefore = checker.terms();
    int kind = random.nextInt(deployment.tolerated() > 0 ? 5 : 2);
    List<String> gone = List.of(victim);
    Shutdown shutdown = kind == 1 ? orchestrator.terminate(victim) : null;
    switch (kind) {
      case 0 -> orchestrator.start();
      case 2 -> orchestrator.kill(victim);
      case 3 -> {
        orchestrator.abandon(gone, random.nextBoolean());
        deployment.setCutOffFromLeases(gone, true);
      }
      case 4 -> {
        world.stop(victim);
        orchestrator.abandon(gone, false);
      }
      default -> {}
    }
    awaitBalance();
    Duration gap = checker.takeLongestGap();
    longestGapLeases = Math.max(longestGapLeases, (double) gap.toNanos() / lease.toNanos());
    // The next commander may have read the store a quarter of a lease after the last write.
    Duration bound = lease.multipliedBy(hasLeaseStore() ? 9 : 8).dividedBy(4);
    if (gap.compareTo(kind < 2 && !stubborn ? HANDOVER : bound) > 0) {
      throw new AssertionError("step " + kind + " has left a shard without an owner for " + gap);
    }
    // A join fills the newcomer to the even share, and a departure moves only the shards it frees.
    int needed =
        kind == 0 ? count / (before.size() + 1) : Objects.requireNonNull(before.get(victim)).size();
    if (checker.terms() - termsBefore != needed && kind >= 2 && hasLeaseStore()) {
      survivorsRestarted++;
    } else if (checker.terms() - termsBefore != needed) {
      throw new AssertionError(
          "step %s has begun %s terms instead of %s, from %s to %s"
              .formatted(
                  kind,
                  checker.terms() - termsBefore,
                  needed,
                  before,
                  checker.owners(orchestrator.instances())));
    }
    orchestrator.await(shutdown == null ? List.of() : List.of(shutdown));
    orchestrator.destroyAbandoned();
    // The lease of a node that had no shards may still run, and a silent voter may still count.
    world.advance(needed == 0 ? NOTICED_WITHIN : kind > 2 ? lease.multipliedBy(2) : SAMPLE);
  }

  private void awaitBalance() {
    checker.takeLongestGap();
    long endNanos = world.nowNanos() + BALANCED_WITHIN.toNanos();
    List<String> hosts = orchestrator.instances();
    while (!checker.isBalanced(hosts, count)) {
      if (world.nowNanos() > endNanos) {
        throw new AssertionError(
            "no balance of " + count + " in " + checker.owners(hosts) + orchestrator.describe());
      }
      checker.sample(world, hosts, count);
      world.advance(SAMPLE);
    }
  }

  @Override
  public Observer start(SimulatedProcess process) {
    boolean extreme = random.nextBoolean();
    process.setClockRate(
        extreme
            ? random.nextBoolean() ? 1 : LockChecker.FASTEST_CLOCK
            : random.nextDouble(1, LockChecker.FASTEST_CLOCK));
    Program program = new Program(process, count);
    process.world().eventQueue().after(0, program::join);
    return new Observer() {};
  }

  @Override
  public void forgetState() {
    checker.forgive();
  }

  /** Takes part, and needs a moment to stop each task. */
  private final class Program {
    private final SimulatedProcess process;
    private final int ownCount;
    private final ShardChecker.Participant checked;
    private final Set<Map.Entry<Integer, Token>> interrupted = new HashSet<>();
    private final CoreInput call;
    private @Nullable ShardClaim claim;

    Program(SimulatedProcess process, int count) {
      this.process = process;
      this.ownCount = count;
      this.checked = checker.join(process, count);
      this.call = CoreInput.of(CoreInput.Kind.CALL, process.node());
    }

    void join() {
      process.input(
          call,
          (core, now) -> claim = core.locks().shards(now).join(now, "g", ownCount, this::changed));
    }

    private void changed(Ownership ownership) {
      checked.changed(ownership);
      ownership
          .stopping()
          .forEach((shard, token) -> {
            if (interrupted.add(Map.entry(shard, token)) && !(stubborn && random.nextInt(3) == 0)) {
              world.eventQueue().after(random.nextLong(MAX_STOP_NANOS), () -> stop(shard, token));
            }
          });
    }

    private void stop(int shard, Token token) {
      process.input(
          call,
          (core, now) -> {
            checked.stopped(shard, token);
            core.locks()
                .shards(now)
                .stopped(now, Objects.requireNonNull(claim), Map.of(shard, token));
          });
    }
  }
}
