package dev.starling.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.Mesh;
import dev.starling.swarm.SwarmBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings of a real builder, routers and disks in the test kit. */
class ConfiguredNodesTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final VirtualSwarm swarm = new VirtualSwarm(1);

  private void seed(String node, String hosts) {
    swarm.add(node);
    swarm.configure(node, builder -> builder.discovery("epmd", Map.of("hosts", hosts)));
  }

  private void startAll() {
    swarm.nodes().forEach(swarm::start);
    swarm.advance(Duration.ofSeconds(20));
  }

  private Set<String> neighbors(String node) {
    return swarm.world().requireProcess(node).connectedTo();
  }

  private CompletableFuture<SendOutcome> order(String from, String to) {
    return swarm
        .node(from)
        .comms()
        .send(to, Value.of("go"), Priority.CRITICAL)
        .completion()
        .toCompletableFuture();
  }

  @Test
  void eachNodeHasItsOwnDeadlineAndIntervals() {
    swarm.add("patient", "plain");
    swarm.start("plain");
    swarm.configure("patient", builder -> builder.criticalDeadline(Duration.ofMinutes(10)));
    swarm.configure("patient", builder -> builder.suspectAfter(Duration.ofSeconds(20)));
    startAll();
    swarm.nodes().forEach(node -> swarm.node(node).comms().onMessage(message -> {}));
    swarm.cut("patient", "plain");
    var kept = order("patient", "plain");
    var lost = order("plain", "patient");

    swarm.advance(Duration.ofSeconds(10));
    assertEquals(1, swarm.node("patient").monitor().healthy().size());
    assertEquals(0, swarm.node("plain").monitor().healthy().size());
    swarm.advance(Duration.ofMinutes(3));
    swarm.heal("patient", "plain");

    assertEquals(SendOutcome.Kind.DELIVERED, kept.join().kind());
    assertNotEquals(SendOutcome.Kind.DELIVERED, lost.join().kind());
  }

  @ParameterizedTest
  @EnumSource(Mesh.class)
  void nodesWithOneSeedMeetUnlessTheMeshIsPartial(Mesh mesh) {
    swarm.add("base");
    for (String truck : List.of("a", "b")) {
      seed(truck, "base");
      swarm.configure(truck, builder -> builder.mesh(mesh));
    }
    startAll();

    assertEquals(mesh == Mesh.PARTIAL ? Set.of("base") : Set.of("base", "b"), neighbors("a"));
  }

  @Test
  void anIdleLinkCarriesTheQueriesThatCompleteTheMesh() {
    long queries = idleBytesOfAMinute(Mesh.FULL) - idleBytesOfAMinute(Mesh.PARTIAL);

    // Each end asks six times, and real nodes spend 640 to 690 bytes on each.
    assertEquals(8_000, (double) queries, 2_000);
  }

  private static long idleBytesOfAMinute(Mesh mesh) {
    VirtualSwarm pair = new VirtualSwarm(1);
    pair.add("base@10.0.0.1", "truck@10.0.0.2");
    pair.nodes().forEach(node -> pair.configure(node, builder -> builder.mesh(mesh)));
    VirtualLink link = pair.link("base@10.0.0.1");
    pair.nodes().forEach(pair::start);
    pair.advance(MINUTE);
    long before = link.bytes();
    pair.advance(MINUTE.multipliedBy(5));
    return (link.bytes() - before) / 5;
  }

  @Test
  void aNodeWithSeedsTakesNoPartInGossip() {
    swarm.add("base");
    seed("truck", "absent");
    startAll();

    assertEquals(Set.of(), neighbors("truck"));
  }

  @ParameterizedTest
  @CsvSource({
    "true, b@10.0.0.2, TIMEOUT",
    "true, b@10.0.0.1, NAME_GONE",
    "false, b@10.0.0.2, REFUSED"
  })
  void aRouterLetsDialsOutButNotIn(boolean nat, String hidden, String failure) {
    seed("a@10.0.0.1", hidden);
    seed(hidden, hidden);
    swarm.nat("a@10.0.0.1");
    swarm.add("base");
    if (nat) {
      swarm.nat(hidden);
    } else {
      swarm.firewall(hidden);
    }
    VirtualLink modem = swarm.link(hidden);
    startAll();
    swarm.advance(MINUTE);

    assertEquals(Set.of(), neighbors(hidden));
    String problems = swarm.node("a@10.0.0.1").problems().toString();
    assertTrue(problems.contains(failure), problems);
    assertEquals(nat, modem.bytes() == 0);
    swarm.node(hidden).connect("base").toCompletableFuture().join();
    assertEquals(Set.of("base"), neighbors(hidden));
  }

  @Test
  void onlyANodeWithADataDirectoryKeepsItsData(@TempDir Path folder) {
    swarm.add("disk", "memory");
    swarm.configure("disk", builder -> builder.dataDirectory(folder.resolve("data")));
    swarm.cut("disk", "memory");
    startAll();
    for (String node : swarm.nodes()) {
      swarm.node(node).counter("trips").add(3).toCompletableFuture().join();
      swarm.cutPower(node);
      swarm.start(node);
    }

    assertEquals(3, swarm.node("disk").counter("trips").value());
    assertEquals(0, swarm.node("memory").counter("trips").value());
    assertFalse(Files.exists(folder.resolve("data")));
  }

  @Test
  void noGossipPassesNat() {
    swarm.add("base", "truck");
    swarm.nat("truck");
    startAll();

    assertEquals(Set.of(), neighbors("truck"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHostWithoutPowerIsSilentAndResetsItsOldConnectionsLater(boolean shaped) {
    swarm.add("base");
    seed("truck", "base");
    if (shaped) {
      swarm.link("truck").rate(1_000_000);
    }
    startAll();

    swarm.cutPower("base");
    swarm.advance(Duration.ofSeconds(10));
    assertEquals(NodeStatus.SUSPECT, swarm.world().health("truck", "base").orElseThrow().status());
    swarm.start("base");

    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, Duration.ofSeconds(10)));
  }

  @Test
  void aCleanStopWaitsForOrdersAndTheDisk() {
    swarm.add("base", "truck");
    swarm.configure("truck", builder -> builder.dataDirectory(Path.of("data")));
    swarm.link("truck").roundTrip(Duration.ofMillis(200));
    startAll();
    swarm.node("base").comms().onMessage(message -> {});
    swarm.world().disks().slowDown("truck", Duration.ofSeconds(1));

    var order = order("truck", "base");
    swarm.node("truck").outbox().send("depot@hq", Value.of("later"), Duration.ofDays(1));
    swarm.leave("truck");
    swarm.start("truck");

    assertEquals(SendOutcome.DELIVERED, order.join());
    assertEquals(1, swarm.node("truck").outbox().pending().size());
  }

  @Test
  void theBuilderAddsToWhatTheSwarmSets() {
    swarm.add("a");
    swarm.configure("a", builder -> builder.tag("kind", "truck"));
    swarm.tag("a", "zone", "north");
    swarm.hide("a");
    startAll();

    assertTrue(swarm.node("a").self().hidden());
    assertEquals(Map.of("kind", "truck", "zone", "north"), swarm.node("a").monitor().tags("a"));
  }

  @Test
  void refusesWhatItCannotSimulateAndKeepsTheEarlierSettings() {
    swarm.add("a", "b");
    swarm.configure("b", builder -> builder.cookie("one"));
    Path file = Path.of("unread.pem");
    Map<String, Consumer<SwarmBuilder>> refused =
        Map.of(
            "tls:", builder -> builder.tls(file, file, file),
            "name:", builder -> builder.name("c"),
            "fsync OS:", builder -> builder.fsync(Fsync.OS),
            "listenerExecutor:", builder -> builder.listenerExecutor(Runnable::run),
            "discovery dns:", builder -> builder.discovery("dns", Map.of()),
            "hosts:", builder -> builder.discovery("epmd", Map.of("host", "b")),
            "a second cookie:", builder -> builder.cookie("two"),
            "suspect-after", builder -> builder.pingInterval(MINUTE));

    refused.forEach((setting, change) -> {
      var error = assertThrows(IllegalArgumentException.class, () -> swarm.configure("a", change));
      assertTrue(error.getMessage().contains(setting), error.getMessage());
    });
    startAll();
    assertTrue(swarm.isFullyConnected());
  }
}
