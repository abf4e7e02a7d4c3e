package dev.starling.simulator.scenario;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.simulator.check.CommanderChecker;
import dev.starling.testkit.check.HealthChecker;
import dev.starling.testkit.check.WriteLog;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

/**
 * Measures a large swarm with default settings in three regions. Each node knows three static
 * hosts. Each public method runs one step; {@link #form} must be the first. A step throws {@link
 * AssertionError} if the swarm does not recover.
 */
public final class RegionsScenario {
  private static final int REGIONS = 3;
  private static final Duration LATENCY = Duration.ofMillis(40);
  private static final Duration STARTED_WITHIN = Duration.ofSeconds(10);
  private static final Duration TURN = Duration.ofMillis(4);
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /**
   * What a step has cost. Bytes, dials and connections are averages per node.
   *
   * @param seconds virtual time
   * @param connections the highest average during the step
   * @param falseAlarms how often a node became suspect or down for another that could reach it
   * @param commanders the highest number of nodes that commanded at the same time
   */
  public record Cost(
      double seconds,
      double bytes,
      double dials,
      double connections,
      long falseAlarms,
      long commanders) {}

  private final World world;
  private final WriteLog writes = new WriteLog();
  private final List<String> running = new ArrayList<>();
  private final List<Watcher> watchers = new ArrayList<>();
  private long falseAlarms;

  /** Follows the events of one node. */
  private final class Watcher implements Observer {
    final SimulatedProcess process;
    int healthy;
    int suspect;

    Watcher(SimulatedProcess process) {
      this.process = process;
      watchers.add(this);
    }

    @Override
    public void eventEmitted(SwarmEvent event) {
      if (event instanceof SwarmEvent.StatusChange change) {
        healthy += difference(change, NodeStatus.HEALTHY);
        suspect += difference(change, NodeStatus.SUSPECT);
        if (change.from() == NodeStatus.HEALTHY
            && world.process(change.node()) != null
            && !world.regions().areSeparated(process.node(), change.node())) {
          falseAlarms++;
        }
      }
    }

    private static int difference(SwarmEvent.StatusChange change, NodeStatus status) {
      return (change.to() == status ? 1 : 0) - (change.from() == status ? 1 : 0);
    }

    @Override
    public void died() {
      watchers.remove(this);
      running.remove(process.node());
    }
  }

  public RegionsScenario(long seed, int nodes) {
    world =
        new World(
            new WorldSettings(
                seed,
                true,
                false,
                OverlayConfig.DEFAULT,
                false,
                List.of(HealthChecker::new, Watcher::new, writes::observe)));
    world.collectInputs(TURN);
    world.regions().setLatency(LATENCY);
    for (int i = 0; i < nodes; i++) {
      running.add("n" + i);
      world.regions().place("n" + i, i % REGIONS);
    }
    world.setStaticHosts(List.copyOf(running.subList(0, REGIONS)));
  }

  /** Starts the nodes within ten seconds, and waits until all agree on members and commander. */
  public Cost form() {
    for (int i = 0; i < running.size(); i++) {
      String node = running.get(i);
      world
          .eventQueue()
          .after(STARTED_WITHIN.toNanos() * i / running.size(), () -> world.start(node));
    }
    return measure(() -> watchers.size() == running.size() && agree(watchers));
  }

  /** Lets time pass without faults or writes. */
  public Cost idle(Duration time) {
    long endNanos = world.nowNanos() + time.toNanos();
    return measure(() -> world.nowNanos() >= endNanos);
  }

  /** Writes one entity, and waits until all nodes have it. */
  public Cost write() {
    SimulatedProcess writer = watchers.get(watchers.size() - 1).process;
    Value.Dictionary value = WriteLog.value(world.nowNanos(), "");
    writer.input(
        CoreInput.of(CoreInput.Kind.WRITE, writer.node()),
        (core, now) -> writes.checker(writer).write(now, OverlayKind.ENTITY, "e", value));
    return measure(writes::isEqualEverywhere);
  }

  /** Kills the commander, and waits until all others have noticed that and follow a new one. */
  public Cost killCommander() {
    world.kill(
        Objects.requireNonNull(watchers.get(0).process.core().topology().commander()).node());
    return measure(() -> agree(watchers));
  }

  /** Cuts off a region, and waits until each side agrees on its own members and commander. */
  public Cost isolateRegion() {
    world.regions().isolate(0);
    List<Watcher> inside =
        watchers.stream().filter(each -> world.regions().of(each.process.node()) == 0).toList();
    List<Watcher> outside = new ArrayList<>(watchers);
    outside.removeAll(inside);
    return measure(() -> agree(inside) && agree(outside));
  }

  /** Restores the links of the region, and waits until the swarm is one again. */
  public Cost healRegion() {
    world.regions().heal();
    return measure(() -> agree(watchers));
  }

  private boolean agree(List<Watcher> group) {
    return group.stream().allMatch(each -> each.healthy == group.size() - 1 && each.suspect == 0)
        && CommanderChecker.agree(world, group.stream().map(each -> each.process.node()).toList());
  }

  private Cost measure(BooleanSupplier done) {
    long startNanos = world.nowNanos();
    long bytes = world.bytes();
    long dials = dials();
    long connections = 0;
    long commanders = 0;
    falseAlarms = 0;
    while (!done.getAsBoolean()) {
      if (world.nowNanos() - startNanos > TIMEOUT.toNanos()) {
        throw new AssertionError("the swarm has not recovered after " + TIMEOUT);
      }
      world.advance(POLL);
      connections = Math.max(connections, sum(each -> each.connectedTo().size()));
      commanders = Math.max(commanders, sum(each -> each.core().topology().commands() ? 1 : 0));
    }
    double nodes = watchers.size();
    return new Cost(
        (world.nowNanos() - startNanos) / 1e9,
        (world.bytes() - bytes) / nodes,
        (dials() - dials) / nodes,
        connections / nodes,
        falseAlarms,
        commanders);
  }

  private long dials() {
    return sum(each -> each.core().connector().startedDials());
  }

  private long sum(ToLongFunction<SimulatedProcess> count) {
    return watchers.stream().map(each -> each.process).mapToLong(count).sum();
  }
}
