package dev.starling.benchmarks.links;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Value;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Prints what the earlier starts of 100 vehicles cost, if each starts four times a day and none is
 * retired.
 */
final class AgedFleet {
  private static final String BASE = "base@127.0.0.1";
  private static final int VEHICLES = 100;
  private static final int MEASURED_LEAVES = 10;
  private static final long START_GAP_MICROS = 6 * 3_600_000_000L / VEHICLES;
  private static final long FIRST_START_MICROS = 1_700_000_000_000_000L;

  private AgedFleet() {}

  /** With the port of an EPMD as its argument, this is the process of the leaves. */
  public static void main(String[] arguments) throws Exception {
    Logger.getLogger("").setLevel(Level.SEVERE);
    if (arguments.length == 1) {
      runLeaves(Integer.parseInt(arguments[0]));
      return;
    }
    System.out.println(
        "| days | start without data, kB | reconnect, kB | start after three hours, kB | heap of the base for a leaf, kB |");
    System.out.println("|" + " --- |".repeat(5));
    for (int days : List.of(0, 60, 600)) {
      int starts = VEHICLES * Math.max(1, 4 * days);
      System.out.printf(
          Locale.ROOT, "| %d | %s | %.0f |%n", days, linkCells(starts), heapBytes(starts) / 1e3);
    }
  }

  private static String vehicle(int number) {
    return "truck" + number % VEHICLES + "@127.0.0.1";
  }

  /** Gives a node the vector of so many starts, as a backup would. */
  private static CompletableFuture<Void> age(Swarm node, int starts) {
    SplittableRandom random = new SplittableRandom(1);
    Map<Replica, Long> counters = new HashMap<>();
    for (int i = 0; i < starts; i++) {
      counters.put(
          Replica.of(
              vehicle(i),
              FIRST_START_MICROS + i * START_GAP_MICROS + random.nextLong(START_GAP_MICROS)),
          random.nextLong(50, 500));
    }
    var store =
        new CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary>(VersionVector.of(counters))
            .toStore();
    return node.overlay().raw().merge(new OverlaySnapshot(store)).toCompletableFuture();
  }

  private static SwarmBuilder configured(SwarmBuilder builder, boolean leaf) {
    builder.discovery("epmd", Map.of("hosts", BASE));
    return leaf
        ? builder
            .leaf(true)
            .pingInterval(ofSeconds(20))
            .suspectAfter(ofSeconds(60))
            .downAfter(ofSeconds(180))
        : builder;
  }

  private static String linkCells(int starts) {
    String truck = vehicle(VEHICLES - 1);
    VirtualSwarm swarm = new VirtualSwarm(1);
    swarm.add(BASE, truck);
    swarm.configure(BASE, builder -> configured(builder, false));
    swarm.configure(truck, builder -> configured(builder, true).dataDirectory(Path.of("data")));
    VirtualLink link = swarm.link(truck).rate(1_000_000).roundTrip(ofMillis(80));
    swarm.start(BASE);
    StringJoiner cells = new StringJoiner(" | ");
    for (int known : List.of(starts, starts, starts + VEHICLES / 2)) {
      var unused = age(swarm.node(BASE), known);
      swarm.advance(ofSeconds(15));
      long before = link.bytes();
      swarm.start(truck);
      var unusedWrite = swarm.node(truck).map("seen", String.class, Long.class).put(truck, before);
      swarm.advance(ofSeconds(5));
      if (!swarm.advanceUntil(
          () ->
              swarm
                  .node(truck)
                  .overlay()
                  .snapshot()
                  .store()
                  .equals(swarm.node(BASE).overlay().snapshot().store()),
          Duration.ofMinutes(10))) {
        throw new IllegalStateException("the vehicle has not caught up");
      }
      swarm.advance(ofSeconds(1));
      cells.add(String.format(Locale.ROOT, "%.1f", (link.bytes() - before) / 1e3));
      swarm.leave(truck);
    }
    return cells.toString();
  }

  private static Swarm start(String name, int epmdPort) {
    return configured(Swarm.builder(), !name.equals(BASE))
        .name(name)
        .cookie("aged-fleet-benchmark")
        .epmdPort(epmdPort)
        .start();
  }

  /**
   * The base is a real node in this process. Its first leaf does not count, since it loads classes.
   */
  private static double heapBytes(int starts) throws IOException, InterruptedException {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process leaves =
        new ProcessBuilder(
                java,
                "-Xmx1500m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                AgedFleet.class.getName(),
                "" + port)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (Swarm base = start(BASE, port)) {
      age(base, starts).join();
      long before = heapAfterAdding(leaves, 1);
      return (heapAfterAdding(leaves, MEASURED_LEAVES) - before) / (double) MEASURED_LEAVES;
    } finally {
      leaves.destroyForcibly().waitFor();
    }
  }

  private static long heapAfterAdding(Process leaves, int count)
      throws IOException, InterruptedException {
    for (int i = 0; i < count; i++) {
      leaves.getOutputStream().write('+');
      leaves.getOutputStream().flush();
      if (leaves.getInputStream().read() < 0) {
        throw new IOException("the process of the leaves has ended");
      }
    }
    Thread.sleep(3_000); // The last states arrive.
    ManagementFactory.getMemoryMXBean().gc();
    Thread.sleep(200); // Cleaners release what the first collection has found.
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .map(pool -> pool.getCollectionUsage())
        .filter(Objects::nonNull)
        .mapToLong(usage -> usage.getUsed())
        .sum();
  }

  /**
   * Starts a leaf for each byte of input, and answers with a byte when it has the data and has
   * written.
   */
  private static void runLeaves(int epmdPort) throws IOException, InterruptedException {
    try {
      for (int number = 0; System.in.read() >= 0; number++) {
        Swarm leaf = start(vehicle(number), epmdPort);
        leaf.awaitReady(Duration.ofMinutes(2));
        leaf.map("seen", String.class, Integer.class)
            .put(vehicle(number), number)
            .toCompletableFuture()
            .join();
        System.out.write('+');
        System.out.flush();
      }
    } finally {
      System.out.close();
    }
    System.exit(0);
  }
}
