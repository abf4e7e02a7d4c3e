package dev.starling.benchmarks.starling;

import dev.starling.benchmarks.workload.Output;
import dev.starling.testkit.scenario.OverlayScenario;
import dev.starling.testkit.world.World;
import java.time.Duration;
import java.util.Set;

/**
 * Simulates one minute of a swarm whose nodes start at once and write to the shared state. All
 * checks of the simulator run. The argument is the number of nodes.
 */
public final class StarlingSimulation {
  private static final long SEED = 7;
  private static final Duration LENGTH = Duration.ofMinutes(1);

  private StarlingSimulation() {}

  public static void main(String[] arguments) {
    int nodes = Integer.parseInt(arguments[0]);
    long startNanos = System.nanoTime();
    OverlayScenario scenario = new OverlayScenario(SEED, nodes, Set.of(), LENGTH, false);
    // The swarm has formed long before the second half.
    Duration half = LENGTH.dividedBy(2);
    World world = scenario.world();
    world.eventQueue().after(half.toNanos(), () -> measureTraffic(world, half));
    scenario.run(share -> {});
    Output.result("seconds", (System.nanoTime() - startNanos) / 1e9);
    Output.result("megabytes", world.bytes() / 1e6);
  }

  private static void measureTraffic(World world, Duration time) {
    long before = world.bytes();
    double nodeSeconds = (double) world.nodes().size() * time.toSeconds();
    world
        .eventQueue()
        .after(
            time.toNanos(),
            () ->
                Output.result("node_kb_per_second", (world.bytes() - before) / 1e3 / nodeSeconds));
  }
}
