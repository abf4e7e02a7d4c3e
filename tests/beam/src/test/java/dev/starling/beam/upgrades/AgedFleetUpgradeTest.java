package dev.starling.beam.upgrades;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.Main;
import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.beam.support.Await;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Value;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.discovery.epmd.Epmd;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two bases and two vehicles with 24,000 earlier starts go from the last release to this one, one
 * at a time. The office is a leaf of this release, and brings that history.
 */
@Tag("upgrade")
@EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
class AgedFleetUpgradeTest {
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final String HOST = "@127.0.0.1";
  private static final String COOKIE = "aged-fleet-upgrade-test";
  private static final String ORDERS = "/api/v1/maps/orders";
  private static final String[] BASES = {"a" + HOST, "b" + HOST};
  private static final List<String> ORDER = List.of("truck0", "a", "truck1", "b");

  private record Node(Process process, ApiClient api) {}

  private final Map<String, Node> nodes = new TreeMap<>();
  private final TreeSet<String> orders = new TreeSet<>();
  private final int epmdPort = Ports.free();

  @AfterEach
  void killAll() {
    nodes.values().forEach(node -> node.process.destroyForcibly().onExit().join());
  }

  @Test
  void noWriteIsLostAndNoRemovedOneReturns(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    OverlaySnapshot history = history();
    try (Swarm office = leaf("office")) {
      office.overlay().raw().merge(history).toCompletableFuture().get();
      for (String name : ORDER) {
        start(directory, name, List.of("-jar", System.getProperty("starling.previous", "")));
      }
      office.map("orders", String.class, Integer.class).put("0", 1).toCompletableFuture().get();
      orders.add("0");
      awaitOrders();
      int round = 0;
      for (String name : ORDER) {
        change(++round);
        Process old = Objects.requireNonNull(nodes.remove(name)).process;
        old.destroy();
        old.onExit().get(BOUND.toSeconds(), TimeUnit.SECONDS);
        change(++round);
        start(
            directory,
            name,
            List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        awaitOrders();
      }
      change(round + 1);
      try (Swarm fresh = leaf("fresh")) {
        fresh.awaitReady(BOUND);
        assertEquals(orders, fresh.map("orders", String.class, Integer.class).entries().keySet());
        assertTrue(fresh.overlay().snapshot().vector().covers(history.vector()));
      }
    }
  }

  private static OverlaySnapshot history() {
    Map<Replica, Long> counters = new HashMap<>();
    for (int start = 0; start < 24_000; start++) {
      counters.put(Replica.of("truck" + start % 100 + HOST, start), 50L + start % 450);
    }
    return new OverlaySnapshot(
        new CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary>(VersionVector.of(counters))
            .toStore());
  }

  private Swarm leaf(String name) {
    return Swarm.builder()
        .name(name + HOST)
        .cookie(COOKIE)
        .epmdPort(epmdPort)
        .leaf(true)
        .discovery(Epmd.hosts(BASES))
        .start();
  }

  /** Each running node adds an order, and one removes the oldest. */
  private void change(int round) throws Exception {
    List.copyOf(nodes.values())
        .get(round % nodes.size())
        .api
        .request("DELETE", ORDERS + "/" + orders.pollFirst(), new byte[0]);
    for (Map.Entry<String, Node> node : nodes.entrySet()) {
      String key = round + node.getKey();
      node.getValue().api.request("PUT", ORDERS + "/" + key, new byte[] {'1'});
      orders.add(key);
    }
    awaitOrders();
  }

  private void awaitOrders() {
    nodes.forEach((name, node) ->
        Await.until(
            name + " has exactly " + orders,
            BOUND,
            () -> {
              try {
                return orders.equals(new TreeSet<>(node.api.get(ORDERS).propertyNames()));
              } catch (NotReachableException | ApiException starting) {
                return false;
              }
            }));
  }

  private void start(Path directory, String name, List<String> version) throws IOException {
    String http = "127.0.0.1:" + Ports.free();
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m"));
    command.addAll(version);
    command.addAll(
        List.of(
            "node",
            "--name=" + name + HOST,
            "--http=" + http,
            "--data-dir=" + directory.resolve(name),
            "--strategy=epmd",
            "--hosts=" + String.join(",", BASES)));
    if (name.startsWith("truck")) {
      command.add("--leaf");
    }
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(name + ".log").toFile());
    builder.environment().put("STARLING_COOKIE", COOKIE);
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
    nodes.put(name, new Node(builder.start(), new ApiClient(URI.create("http://" + http), null)));
  }
}
