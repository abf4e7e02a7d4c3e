package dev.starling.beam.networks;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.Lan;
import dev.starling.beam.support.OverlayProcess;
import dev.starling.beam.support.OverlaySwarm;
import dev.starling.beam.support.Results;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Measures all traffic of three idle nodes, with few and with many entities. */
final class OverlayIdleScenario {
  private OverlaySwarm swarm = new OverlaySwarm();

  private OverlayIdleScenario() {}

  /**
   * @param args duration of a measurement in seconds; anti-entropy interval in ms; allowed
   *     difference between the results in percent, since the number of pings varies; and the
   *     numbers of entities
   */
  public static void main(String[] args) throws Exception {
    OverlayIdleScenario scenario = new OverlayIdleScenario();
    try (Lan lan = new Lan()) {
      scenario.run(lan, args);
    } finally {
      scenario.swarm.close();
    }
  }

  private void run(Lan lan, String[] args) throws Exception {
    Duration window = Duration.ofSeconds(Long.parseLong(args[0]));
    OverlayProcess.Times times =
        new OverlayProcess.Times(1_000, 5_000, 30_000, Integer.parseInt(args[1]));
    List<Lan.Host> hosts = List.of(lan.addHost(), lan.addHost(), lan.addHost());
    swarm = OverlaySwarm.onHosts(hosts, times);
    swarm.connectAll();
    List<Long> bytes = new ArrayList<>();
    for (int i = 3; i < args.length; i++) {
      int entities = Integer.parseInt(args[i]);
      // Uses the same writer each time, since another one would add an entry to each version
      // vector.
      swarm.node(0).act("fill e " + entities + " text-of-an-entity");
      swarm.awaitEqual();
      awaitQuiet(hosts, times);
      long before = bytes(hosts);
      long startNanos = System.nanoTime();
      Await.throughout("healthy and equal", window, () -> swarm.node(0).number("healthy") == 2);
      double seconds = (System.nanoTime() - startNanos) / 1e9;
      bytes.add(Math.round((bytes(hosts) - before) / seconds));
      Results.record(
          "bytes a second on the wire of three idle nodes with "
              + swarm.node(0).ask("size")
              + " entities, pings every second and anti-entropy every "
              + args[1]
              + " ms, over "
              + args[0]
              + " s",
          Long.toString(bytes.get(bytes.size() - 1)));
    }
    for (long each : bytes) {
      if (100 * Math.abs(each - bytes.get(0)) > Long.parseLong(args[2]) * bytes.get(0)) {
        throw new AssertionError("bytes a second: " + bytes);
      }
    }
  }

  /** Waits until there is little traffic other than pings for one anti-entropy interval. */
  private void awaitQuiet(List<Lan.Host> hosts, OverlayProcess.Times times) {
    Await.until(
        "the traffic of the writes has ended",
        OverlaySwarm.RECONNECT_TIMEOUT,
        () -> {
          long before = bytes(hosts);
          Await.throughout(
              "healthy",
              Duration.ofMillis(times.antiEntropy()),
              () -> swarm.node(0).number("healthy") == 2);
          return bytes(hosts) - before < 20L * times.antiEntropy();
        });
  }

  /** Returns the number of bytes that the hosts have received since their creation. */
  private static long bytes(List<Lan.Host> hosts) throws IOException {
    long bytes = 0;
    for (Lan.Host host : hosts) {
      List<String> command = new ArrayList<>(host.prefix());
      command.addAll(List.of("cat", "/proc/net/dev"));
      String devices = Command.run(command.toArray(new String[0]));
      String eth0 =
          devices
              .lines()
              .map(String::trim)
              .filter(line -> line.startsWith("eth0:"))
              .findFirst()
              .orElseThrow();
      bytes += Long.parseLong(eth0.substring("eth0:".length()).trim().split("\\s+")[0]);
    }
    return bytes;
  }
}
