package dev.starling.benchmarks.runner;

import dev.starling.benchmarks.workload.StateSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Controls three processes of one contender that share entities. The first one writes, and the
 * third one measures.
 */
final class Replication {
  static final Duration START_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration FILL_TIMEOUT = Duration.ofMinutes(4);
  private static final int NANOS_PER_MILLI = 1_000_000;

  /** Upper limit for the pause between two updates. */
  private static final int MAX_MILLIS_PER_UPDATE = 50;

  private static final int UPDATES_PER_SECOND = 100;
  private static final int WARM_UP_PER_SECOND = 10 * UPDATES_PER_SECOND;

  private final Effort effort;
  private final PrivateNetwork network;
  private final List<Child> nodes;

  /** Waits until the nodes are ready. */
  Replication(Effort effort, PrivateNetwork network, List<Child> nodes)
      throws MeasurementException, InterruptedException {
    this.effort = effort;
    this.network = network;
    this.nodes = List.copyOf(nodes);
    for (Child node : nodes) {
      node.awaitReady(START_TIMEOUT);
    }
  }

  private Child writer() {
    return nodes.get(0);
  }

  private Child watcher() {
    return nodes.get(StateSettings.NODES - 1);
  }

  /** Writes 100 updates a second, so that the JIT compilers can do most of their work. */
  void warmUp() throws IOException, MeasurementException, InterruptedException {
    update(UPDATES_PER_SECOND, effort.longWarmUp(), effort.movingEntities());
  }

  /**
   * Returns the age of updates when they become visible: median and 99th percentile, in
   * milliseconds.
   */
  List<Double> latency() throws IOException, MeasurementException, InterruptedException {
    int warmUp = effort.updates() / 4;
    int all = warmUp + effort.updates();
    commandWatcher("watch %d %d", warmUp, effort.updates());
    commandWriter("paced %d %d", all, effort.movingEntities());
    Duration timeout = FILL_TIMEOUT.plusMillis((long) all * MAX_MILLIS_PER_UPDATE);
    writer().awaitResult("written", timeout);
    double median = watcher().awaitResult("p50_ms", FILL_TIMEOUT);
    return List.of(median, watcher().awaitResult("p99_ms", FILL_TIMEOUT));
  }

  /**
   * Writes entities, and returns the time from the first write until the watcher has been notified
   * of all, in milliseconds.
   */
  double fill(int entities) throws IOException, MeasurementException, InterruptedException {
    commandWatcher("expect %d", entities);
    commandWriter("fill %d", entities);
    writer().awaitResult("written", FILL_TIMEOUT);
    return watcher().awaitResult("filled_ms", FILL_TIMEOUT);
  }

  /**
   * Writes entities, and waits until the watcher has all. It may not have been notified of them,
   * since slow listeners miss events.
   */
  void fillUntimed(int entities) throws IOException, MeasurementException, InterruptedException {
    commandWriter("fill %d", entities);
    writer().awaitResult("written", FILL_TIMEOUT);
    watcher().writeLine("await " + entities);
    watcher().awaitResult("has", FILL_TIMEOUT);
  }

  /** Returns the traffic without writes, in kilobytes per second. */
  double idle() throws IOException, MeasurementException, InterruptedException {
    TimeUnit.MILLISECONDS.sleep(effort.settle().toMillis());
    return network.kilobytesPerSecond(effort.idle());
  }

  /**
   * Returns the traffic in kilobytes per second, and the CPU time of all three processes in percent
   * of a core.
   */
  List<Double> updates(int entities)
      throws IOException, MeasurementException, InterruptedException {
    update(WARM_UP_PER_SECOND, effort.busy(), entities);
    TimeUnit.MILLISECONDS.sleep(effort.settle().toMillis());
    long bytes = network.bytes();
    long cpuMillis = cpuMillis();
    long start = System.nanoTime();
    update(UPDATES_PER_SECOND, effort.updating(), entities);
    double traffic = network.kilobytesPerSecond(bytes, start);
    double millis = (double) (System.nanoTime() - start) / NANOS_PER_MILLI;
    return List.of(traffic, 100 * (cpuMillis() - cpuMillis) / millis);
  }

  private void update(int perSecond, Duration time, int entities)
      throws IOException, MeasurementException, InterruptedException {
    commandWriter("rate %d %d %d", perSecond, time.toSeconds(), entities);
    writer().awaitResult("written", time.plus(ANSWER_TIMEOUT));
  }

  private long cpuMillis() throws MeasurementException {
    long sum = 0;
    for (Child node : nodes) {
      sum +=
          ProcessHandle.of(node.pid())
              .flatMap(process -> process.info().totalCpuDuration())
              .orElseThrow(() -> node.failure("ended"))
              .toMillis();
    }
    return sum;
  }

  private void commandWatcher(String format, Object... values)
      throws IOException, MeasurementException, InterruptedException {
    watcher().writeLine(String.format(Locale.ROOT, format, values));
    watcher().awaitResult("watching", ANSWER_TIMEOUT);
  }

  private void commandWriter(String format, Object... values) throws IOException {
    writer().writeLine(String.format(Locale.ROOT, format, values));
  }

  /** Returns the settings of the three processes. */
  static List<StateSettings> settings(
      List<Integer> ports, int epmdPort, int entities, boolean oneMap) {
    List<StateSettings> all = new ArrayList<>();
    for (int node = 1; node <= StateSettings.NODES; node++) {
      all.add(new StateSettings(node, ports, epmdPort, entities, oneMap));
    }
    return all;
  }
}
