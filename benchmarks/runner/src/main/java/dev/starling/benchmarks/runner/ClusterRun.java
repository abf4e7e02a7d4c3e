package dev.starling.benchmarks.runner;

import dev.starling.benchmarks.workload.ClusterProcess;
import dev.starling.benchmarks.workload.ClusterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;

/** Starts the members of one cluster, and measures how fast they agree on a leader. */
final class ClusterRun implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /** Members report their own times, so frequent polls would only take their processor. */
  private static final int POLL_MILLIS = 200;

  /** In a network that only the cluster uses. */
  private static final int PORT = 25_000;

  private static final int EPMD_PORT = 24_369;

  /** Starts one member. */
  interface Starter {
    Child start(int node) throws IOException;
  }

  private final Duration timeout;
  private final Starter starter;
  private final List<Child> members = new ArrayList<>();

  ClusterRun(Starter starter) {
    this(TIMEOUT, starter);
  }

  ClusterRun(Duration timeout, Starter starter) {
    this.timeout = timeout;
    this.starter = starter;
  }

  /** Returns the settings of one member. */
  static ClusterSettings settings(int node, int size) {
    return new ClusterSettings(node, size, PORT, EPMD_PORT);
  }

  /**
   * Starts members at the same time.
   *
   * @return milliseconds until all members see the same leader and each other
   */
  double start(int count) throws IOException, MeasurementException, InterruptedException {
    double start = now();
    for (int i = 0; i < count; i++) {
      members.add(starter.start(members.size() + 1));
    }
    return agreement(start).millis;
  }

  /**
   * Kills the leader.
   *
   * @return milliseconds until all others see the same new one, and no longer the dead one
   */
  double killLeader() throws MeasurementException, InterruptedException {
    Child leader = members.get(agreement(0).leader - 1);
    double start = now();
    leader.kill();
    members.remove(leader);
    return agreement(start).millis;
  }

  /** Returns the average resident memory of a member in megabytes. */
  double residentMegabytes() throws IOException {
    double sum = 0;
    for (Child member : members) {
      sum += residentMegabytes(member);
    }
    return sum / members.size();
  }

  static double residentMegabytes(Child process) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
      if (line.startsWith("VmRSS:")) {
        return Double.parseDouble(line.replaceAll("\\D", "")) / 1024;
      }
    }
    throw new IOException("the process " + process.pid() + " has ended");
  }

  private record Agreement(int leader, double millis) {}

  /** Waits until all members report the same, each for the first time after {@code start}. */
  private Agreement agreement(double start) throws MeasurementException, InterruptedException {
    int numbers = members.size() + 1;
    while (now() - start < timeout.toMillis() || start == 0) {
      for (int leader = 1; leader <= numbers; leader++) {
        double last = 0;
        for (Child member : members) {
          member.requireAlive();
          OptionalDouble seen =
              member.firstResult(ClusterProcess.name(leader, members.size()), start);
          last = Math.max(last, seen.orElse(Double.POSITIVE_INFINITY));
        }
        if (last < Double.POSITIVE_INFINITY) {
          return new Agreement(leader, last - start);
        }
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    throw members.get(0).failure("agreed with no others within " + timeout.toSeconds() + " s");
  }

  /** The monotonic clock, which all processes of the machine share. */
  private static double now() {
    return (double) System.nanoTime() / TimeUnit.MILLISECONDS.toNanos(1);
  }

  @Override
  public void close() throws InterruptedException {
    for (Child member : members) {
      member.close();
    }
  }
}
