package dev.starling.benchmarks.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A loopback interface that only the processes of one measurement use. It is in a network
 * namespace, which exists as long as a child process runs. If no namespace can be created, the
 * loopback interface of the machine is used.
 */
final class PrivateNetwork implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String HOLD = "ip link set lo up && echo ready && read -r end";

  private final @Nullable Child holder;
  private final List<String> entry;

  private PrivateNetwork(@Nullable Child holder, List<String> entry) {
    this.holder = holder;
    this.entry = entry;
  }

  /**
   * Creates the namespace. Requires {@code unshare} and {@code nsenter} of util-linux, and {@code
   * ip} of iproute2.
   *
   * @param log log file of the child process
   */
  static PrivateNetwork open(Path log) throws IOException, InterruptedException {
    List<List<String>> namespaceOptions =
        List.of(List.of("--net"), List.of("--user", "--map-root-user", "--net"));
    for (List<String> option : namespaceOptions) {
      List<String> command = new ArrayList<>(List.of("unshare"));
      command.addAll(option);
      command.addAll(List.of("sh", "-c", HOLD));
      Child holder = start(command, log);
      if (holder != null) {
        boolean user = option.contains("--user");
        List<String> entry = new ArrayList<>(List.of("nsenter", "--target", "" + holder.pid()));
        entry.addAll(user ? List.of("--user", "--preserve-credentials") : List.of());
        entry.add("--net");
        return new PrivateNetwork(holder, entry);
      }
    }
    return new PrivateNetwork(null, List.of());
  }

  private static @Nullable Child start(List<String> command, Path log) throws InterruptedException {
    Child child;
    try {
      child = Child.start(command, Map.of(), log);
    } catch (IOException e) {
      return null;
    }
    try {
      child.awaitReady(TIMEOUT);
      return child;
    } catch (MeasurementException e) {
      child.close();
      return null;
    }
  }

  boolean isPrivate() {
    return holder != null;
  }

  /** Returns the command that runs {@code command} in this network, in the same process. */
  List<String> inside(List<String> command) {
    List<String> all = new ArrayList<>(entry);
    all.addAll(command);
    return all;
  }

  /** Waits, and returns the traffic in that time. */
  double kilobytesPerSecond(Duration time) throws IOException, InterruptedException {
    long before = bytes();
    long start = System.nanoTime();
    TimeUnit.MILLISECONDS.sleep(time.toMillis());
    return kilobytesPerSecond(before, start);
  }

  /** Returns the traffic since a time at which {@link #bytes} returned {@code before}. */
  double kilobytesPerSecond(long before, long startNanos) throws IOException {
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    return (bytes() - before) / 1e3 / seconds;
  }

  /** Returns the number of bytes received so far, including headers. */
  long bytes() throws IOException {
    String process = holder == null ? "self" : Long.toString(holder.pid());
    return received(Files.readAllLines(Path.of("/proc", process, "net", "dev")));
  }

  /** Returns the received bytes of the loopback interface, which are also the sent ones. */
  static long received(List<String> lines) {
    for (String line : lines) {
      String[] interfaceAndCounters = line.strip().split(":\\s*", 2);
      if (interfaceAndCounters[0].equals("lo")) {
        return Long.parseLong(interfaceAndCounters[1].split("\\s+", 2)[0]);
      }
    }
    throw new IllegalArgumentException("there is no loopback interface");
  }

  @Override
  public void close() throws InterruptedException {
    if (holder != null) {
      holder.close();
    }
  }
}
