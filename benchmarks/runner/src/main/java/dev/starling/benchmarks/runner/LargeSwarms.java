package dev.starling.benchmarks.runner;

import dev.starling.benchmarks.workload.ClusterSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Measures swarms of many nodes, real and simulated ones. */
record LargeSwarms(
    Commands commands, Effort effort, PrivateNetwork network, NodeRun.Starter starter) {
  private static final Duration FORMATION_TIMEOUT = Duration.ofMinutes(6);
  private static final Duration SIMULATION_TIMEOUT = Duration.ofMinutes(20);

  /**
   * The connections of 300 nodes take 90,000 file descriptors, which many systems do not allow to
   * one process.
   */
  private static final int PROCESSES_OF_300 = 6;

  /**
   * Returns the milliseconds until 100 nodes agree, and the kilobytes per second of an idle node
   * among 10 and among 100.
   */
  List<Double> hundred() throws IOException, MeasurementException, InterruptedException {
    double amongTen;
    try (ClusterRun run = swarm(1, 10)) {
      run.start(1);
      amongTen = idleTraffic() / 10;
    }
    int nodes = effort.nodes(100);
    try (ClusterRun run = swarm(1, nodes)) {
      return List.of(run.start(1), amongTen, idleTraffic() / nodes);
    }
  }

  /** Returns the milliseconds until 300 nodes agree. */
  List<Double> threeHundred() throws IOException, MeasurementException, InterruptedException {
    try (ClusterRun run = swarm(PROCESSES_OF_300, effort.nodes(300) / PROCESSES_OF_300)) {
      return List.of(run.start(PROCESSES_OF_300));
    }
  }

  private ClusterRun swarm(int processes, int nodesInEach) {
    return new ClusterRun(
        FORMATION_TIMEOUT,
        process -> {
          ClusterSettings settings = ClusterRun.settings(process, processes);
          return starter.start(network.inside(commands.manyNodes(settings, nodesInEach)));
        });
  }

  /**
   * Measures for a shorter time than with three nodes, because the result is an average of many.
   */
  private double idleTraffic() throws IOException, InterruptedException {
    TimeUnit.MILLISECONDS.sleep(effort.settle().toMillis());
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
