package dev.starling.benchmarks.runner;

import dev.starling.benchmarks.workload.ClusterSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Measures swarms of many nodes, real and simulated ones. */
record LargeSwarms(
    Commands commands,
    Contender contender,
    Effort effort,
    PrivateNetwork network,
    NodeRun.Starter starter) {
  private static final Duration FORMATION_TIMEOUT = Duration.ofMinutes(6);
  private static final Duration SIMULATION_TIMEOUT = Duration.ofMinutes(20);

  /** Nodes with partial views need this long to replace their first links. */
  private static final Duration VIEWS_SETTLE = Duration.ofSeconds(30);

  /**
   * Returns the milliseconds until 100 nodes agree, and the kilobytes per second of an idle node
   * among 10 and among 100.
   */
  List<Double> hundred() throws IOException, MeasurementException, InterruptedException {
    double amongTen;
    try (ClusterRun run = swarm(10)) {
      run.start(1);
      amongTen = idleTraffic(effort.idle().dividedBy(2)) / 10;
    }
    int nodes = effort.nodes(100);
    try (ClusterRun run = swarm(nodes)) {
      Duration settle = VIEWS_SETTLE.multipliedBy(effort.swarmPercent()).dividedBy(100);
      return List.of(run.start(1), amongTen, idleTraffic(settle) / nodes);
    }
  }

  /** Returns the milliseconds until 300 nodes agree. */
  List<Double> threeHundred() throws IOException, MeasurementException, InterruptedException {
    try (ClusterRun run = swarm(effort.nodes(300))) {
      return List.of(run.start(1));
    }
  }

  private ClusterRun swarm(int nodes) {
    return new ClusterRun(
        FORMATION_TIMEOUT,
        process -> {
          ClusterSettings settings = ClusterRun.settings(process, 1);
          return starter.start(network.inside(commands.manyNodes(contender, settings, nodes)));
        });
  }

  /**
   * Measures for a shorter time than with three nodes, because the result is an average of many.
   */
  private double idleTraffic(Duration settle) throws IOException, InterruptedException {
    TimeUnit.MILLISECONDS.sleep(settle.toMillis());
    return network.kilobytesPerSecond(effort.idle().dividedBy(3));
  }

  /**
   * Returns the seconds and the megabytes of a simulation of 1,000 nodes, and the kilobytes per
   * second of a node among 100 and among 1,000.
   */
  List<Double> simulated() throws IOException, MeasurementException, InterruptedException {
    double amongHundred;
    try (Child process = starter.start(commands.simulation(effort.nodes(100)))) {
      process.awaitSuccess(SIMULATION_TIMEOUT);
      amongHundred = process.results("node_kb_per_second").get(0);
    }
    try (Child process = starter.start(commands.simulation(effort.nodes(1_000)))) {
      process.awaitSuccess(SIMULATION_TIMEOUT);
      return List.of(
          process.results("seconds").get(0),
          process.results("megabytes").get(0),
          amongHundred,
          process.results("node_kb_per_second").get(0));
    }
  }
}
