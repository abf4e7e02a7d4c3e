package dev.starling.simulator.scenario;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.simulator.check.CommanderChecker;
import dev.starling.testkit.check.HealthChecker;
import dev.starling.testkit.scenario.Fault;
import dev.starling.testkit.scenario.FaultSource;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.ElectionBug;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * A random scenario for elections. Nodes with different clocks form a swarm, and others join
 * without faults. Then faults and promotions follow, and end. At last the swarm is partitioned and
 * healed again.
 */
public final class TopologyScenario {
  /** Time to reconnect, to finish elections, and to recover the votes of restarted nodes. */
  private static final Duration AGREED_WITHIN = Duration.ofMinutes(2);

  /** Time to detect a partition while all processes run. */
  private static final Duration PARTED_WITHIN = Duration.ofMinutes(1);

  private static final Duration MEMORY_WITHIN = Duration.ofSeconds(10);

  private static final Role[] PROMOTIONS = {
    Role.COMMANDER, Role.COMMANDER, Role.WINGMATE, Role.RELAY, Role.AUTO
  };

  private final SplittableRandom random;
  private final Set<Fault> kinds;
  private final Duration length;
  private final Quorum quorum;
  private final CommanderChecker checker;
  private final World world;
  private final List<String> names = new ArrayList<>();
  private final boolean promotes;
  private Duration agreedWithin = Duration.ZERO;

  /**
   * Creates a scenario; {@link #run} starts it.
   *
   * @param bug the bug that all nodes have
   */
  public TopologyScenario(long seed, boolean printed, ElectionBug bug) {
    random = new SplittableRandom(seed);
    int nodes = 3 + random.nextInt(5);
    quorum =
        switch (random.nextInt(5)) {
          case 0, 1 -> Quorum.ONE;
          case 2 -> Quorum.majorityOf(nodes);
          default -> Quorum.ofSize(nodes / 2 + 1);
        };
    // Voters that lose their memory together need an operator; DeploymentScenario has one.
    boolean persistentVotes = random.nextBoolean() || quorum.seats() > 0;
    checker = new CommanderChecker(quorum, quorum.size() > 1, persistentVotes);
    world =
        new World(
            new WorldSettings(
                seed,
                random.nextInt(3) == 0,
                printed,
                OverlayConfig.DEFAULT,
                TopologyConfig.DEFAULT.withQuorum(quorum),
                persistentVotes,
                false,
                List.of(HealthChecker::new, checker::observe)));
    world.plant(bug);
    for (int i = 0; i < nodes; i++) {
      names.add("n" + i);
    }
    world.add(names.toArray(String[]::new));
    promotes = random.nextBoolean();
    kinds = EnumSet.complementOf(EnumSet.of(Fault.STORAGE));
    if (random.nextInt(3) > 0) {
      kinds.removeIf(fault -> random.nextBoolean());
    }
    length = Duration.ofSeconds(20 + random.nextInt(60));
  }

  public World world() {
    return world;
  }

  /** Returns the number of times that a node became the commander. */
  public long elections() {
    return checker.elections();
  }

  /** Returns the longest time that the nodes needed to agree on a commander. */
  public Duration agreedWithin() {
    return agreedWithin;
  }

  /**
   * Runs the scenario.
   *
   * @throws AssertionError if a node violates a rule
   */
  public void run() {
    formSwarm();
    FaultSource faults = new FaultSource(world, random.split(), kinds);
    if (!kinds.isEmpty()) {
      long endNanos = world.nowNanos() + length.toNanos();
      while (world.nowNanos() < endNanos) {
        world.advance(millis(0, random.nextInt(4) == 0 ? 50 : 5_000));
        faults.inject();
        if (promotes && random.nextInt(3) == 0) {
          promote();
        }
      }
      faults.end();
      settle(names);
    }
    if (quorum.size() > 1) {
      electConcurrently();
    }
    partition();
    world.healAll();
    settle(names);
  }

  /**
   * Kills the commander while the link between two other nodes is cut. Both may then start an
   * election at the same time, and ask the same voters.
   */
  private void electConcurrently() {
    world.advanceUntil(world::isFullyConnected, Duration.ofSeconds(90));
    world.advance(MEMORY_WITHIN);
    Commander commander = CommanderChecker.commanderOf(world.requireProcess(names.get(0)));
    if (commander == null) {
      throw new AssertionError(
          "there is no commander: " + CommanderChecker.describeCommanders(world));
    }
    List<String> others = new ArrayList<>(names);
    others.remove(commander.node());
    String one = others.remove(random.nextInt(others.size()));
    world.cut(one, others.get(random.nextInt(others.size())));
    world.advance(Duration.ofSeconds(8));
    world.kill(commander.node());
    world.advance(Duration.ofSeconds(8));
    world.healAll();
    world.start(commander.node());
    settle(names);
  }

  /**
   * Starts all nodes but one or two, together or one by one. The others join after the election of
   * a commander.
   */
  private void formSwarm() {
    int late = 1 + random.nextInt(names.size() > 3 ? 2 : 1);
    List<String> first = names.subList(0, names.size() - late);
    if (first.size() < quorum.size()) {
      first = names;
    }
    for (String node : names) {
      if (random.nextInt(3) == 0) {
        world.clockOf(node).step(86_400_000L * random.nextInt(-1, 2));
      }
    }
    for (String node : first) {
      world.start(node);
      world.advance(millis(0, random.nextBoolean() ? 10 : 2_000));
    }
    settle(first);
    world.advance(Duration.ofSeconds(8));
    settle(first);
    if (quorum.size() > 1 && random.nextBoolean()) {
      restartVotersBesideNewNodes(first);
      return;
    }
    Commander before = CommanderChecker.commanderOf(world.requireProcess(first.get(0)));
    checker.setFaultFree(true);
    for (String node : names.subList(first.size(), names.size())) {
      checker.setFaultFree(false);
      world.start(node);
      // A new node that finds no other one for a while may be its own commander.
      world.advanceUntil(() -> isConnected(node), Duration.ofSeconds(30));
      checker.setFaultFree(true);
      world.advance(millis(0, 3_000));
    }
    settle(names);
    world.advance(Duration.ofSeconds(8));
    Commander after = CommanderChecker.commanderOf(world.requireProcess(first.get(0)));
    if (before == null || after == null || !before.node().equals(after.node())) {
      throw new AssertionError(
          "a new node took over: " + before + " was the commander, now it is " + after);
    }
    if (promotes) {
      promote();
      world.advance(Duration.ofSeconds(4));
      settle(names);
    }
    checker.setFaultFree(false);
  }

  /**
   * Cuts off the commander, restarts its supporters, and starts the remaining nodes for the first
   * time. Together they are a quorum, while the commander still counts on the votes that it had.
   */
  private void restartVotersBesideNewNodes(List<String> running) {
    Commander commander = CommanderChecker.commanderOf(world.requireProcess(running.get(0)));
    if (commander == null) {
      throw new AssertionError(
          "there is no commander: " + CommanderChecker.describeCommanders(world));
    }
    List<String> others = new ArrayList<>(names);
    others.remove(commander.node());
    others.forEach(node -> world.cut(commander.node(), node));
    world.advance(millis(0, 2_000));
    others.forEach(world::kill);
    world.advance(millis(0, 500));
    for (String node : others) {
      world.start(node);
      world.advance(millis(0, 300));
    }
    world.advance(Duration.ofSeconds(12));
    world.healAll();
    settle(names);
  }

  private boolean isConnected(String node) {
    return !world.requireProcess(node).connectedTo().isEmpty()
        && CommanderChecker.commanderOf(world.requireProcess(node)) != null
        && CommanderChecker.agree(world, running());
  }

  private List<String> running() {
    return names.stream().filter(node -> world.process(node) != null).toList();
  }

  private void settle(List<String> nodes) {
    long beginNanos = world.nowNanos();
    if (!world.advanceUntil(() -> CommanderChecker.agree(world, nodes), AGREED_WITHIN)) {
      throw new AssertionError(
          "after "
              + AGREED_WITHIN
              + " there is no agreement: "
              + CommanderChecker.describeCommanders(world));
    }
    Duration taken = Duration.ofNanos(world.nowNanos() - beginNanos);
    agreedWithin = taken.compareTo(agreedWithin) > 0 ? taken : agreedWithin;
    boolean firstCommands = quorum.size() == 1 && !promotes;
    Commander commander = CommanderChecker.commanderOf(world.requireProcess(nodes.get(0)));
    String first = CommanderChecker.firstJoined(world, nodes);
    if (firstCommands
        && isFullyConnected(nodes)
        && (commander == null || !commander.node().equals(first))) {
      throw new AssertionError(
          first + " has joined first: " + CommanderChecker.describeCommanders(world));
    }
  }

  private boolean isFullyConnected(List<String> nodes) {
    return nodes.size() == names.size() && world.isFullyConnected();
  }

  /** Partitions the swarm into two fully connected parts, or cuts links until it forms a line. */
  private void partition() {
    world.advanceUntil(world::isFullyConnected, Duration.ofSeconds(90));
    // Restarted voters recover their votes from the others first.
    world.advance(MEMORY_WITHIN);
    boolean line = quorum.size() == 1 && random.nextBoolean();
    int split = 1 + random.nextInt(names.size() - 1);
    for (int a = 0; a < names.size(); a++) {
      for (int b = a + 1; b < names.size(); b++) {
        boolean linked = line ? b == a + 1 : a < split == b < split;
        if (!linked) {
          world.cut(names.get(a), names.get(b));
        }
      }
    }
    if (line) {
      checkPart(names);
    } else {
      checkPart(names.subList(0, split));
      checkPart(names.subList(split, names.size()));
    }
  }

  private void checkPart(List<String> part) {
    Set<String> nodes = new TreeSet<>(part);
    boolean mayCommand = nodes.size() >= quorum.size();
    boolean as =
        world.advanceUntil(
            () ->
                mayCommand
                    ? CommanderChecker.agree(world, nodes)
                    : nodes.stream()
                        .allMatch(
                            n -> CommanderChecker.commanderOf(world.requireProcess(n)) == null),
            PARTED_WITHIN);
    if (!as) {
      throw new AssertionError(
          PARTED_WITHIN
              + " after the partition, the part "
              + part
              + (mayCommand ? " does not agree: " : " has a commander: ")
              + CommanderChecker.describeCommanders(world));
    }
  }

  private void promote() {
    List<String> running = running();
    if (running.isEmpty()) {
      return;
    }
    String node = names.get(random.nextInt(names.size()));
    Role role = PROMOTIONS[random.nextInt(PROMOTIONS.length)];
    SimulatedProcess process = world.requireProcess(running.get(random.nextInt(running.size())));
    process.input(
        CoreInput.of(CoreInput.Kind.PROMOTE, node),
        (core, now) -> {
          if (core.topology().snapshot(now).nodes(now.nanos()).stream()
              .anyMatch(known -> known.node().equals(node) && known.birth().isPresent())) {
            try {
              core.topology().promote(now, node, role);
            } catch (IllegalStateException e) {
              world.trace().log(world.nowNanos(), "--- refused: " + e.getMessage());
            }
          }
        });
  }

  private Duration millis(int from, int to) {
    return Duration.ofMillis(random.nextInt(from, Math.max(from + 1, to)));
  }
}
