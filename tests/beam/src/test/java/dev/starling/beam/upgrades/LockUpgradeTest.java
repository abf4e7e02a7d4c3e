package dev.starling.beam.upgrades;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.Main;
import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.beam.support.Await;
import dev.starling.core.api.HeldLock;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.discovery.epmd.Epmd;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Locks while three voters go from the last release to this one, and back. The program is an
 * observer of this release.
 */
@Tag("upgrade")
@EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
class LockUpgradeTest {
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final Duration LEASE = Duration.ofSeconds(5);
  private static final String HOST = "@127.0.0.1";
  private static final String COOKIE = "lock-upgrade-test";
  private static final String[] VOTERS = {"a" + HOST, "b" + HOST, "c" + HOST};
  private static final List<String> EARLIER =
      List.of("-jar", System.getProperty("starling.previous", ""));
  private static final List<String> THIS =
      List.of("-cp", System.getProperty("java.class.path"), Main.class.getName());

  /** With the longest texts, 508 locks fill a small table. */
  private static final String OWNER = "o".repeat(128);

  private record Node(Process process, ApiClient api) {}

  private final Map<String, Node> nodes = new TreeMap<>();
  private final List<Lease> orders = new ArrayList<>();
  private final int epmdPort = Ports.free();

  /** Starts first, so that its EPMD outlasts the voters. */
  private final Swarm program =
      Swarm.builder()
          .name("program" + HOST)
          .cookie(COOKIE)
          .epmdPort(epmdPort)
          .discovery(Epmd.hosts(VOTERS))
          .quorum(Quorum.majorityOf(3))
          .lease(LEASE)
          .role(Role.OBSERVER)
          .start();

  /** Has the logs of the voters. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @AfterEach
  void killAll() {
    nodes.values().forEach(node -> node.process.destroyForcibly().onExit().join());
    program.close();
  }

  @Test
  void aLargeTableIsKeptOnTheWayThereAndBack() throws Exception {
    List<String> names = List.of("a", "b", "c");
    for (String name : names) {
      start(name, EARLIER);
    }
    awaitVoters();
    takeOrders(600);
    for (List<String> version : List.of(THIS, EARLIER)) {
      for (String name : names) {
        replace(name, version);
        promote(name);
        takeOrders(orders.size() + 10);
        assertAllOrdersTaken();
      }
    }
  }

  private NamedLock order(int number) {
    return program.lock(String.valueOf(1_000 + number).repeat(32)).ownedBy(OWNER);
  }

  private void takeOrders(int total) {
    while (orders.size() < total) {
      orders.add(take(order(orders.size())));
    }
  }

  private Lease take(NamedLock lock) {
    return answered(() -> lock.atMost(Duration.ofHours(1)).acquireAsync(Duration.ZERO));
  }

  private void assertAllOrdersTaken() {
    assertEquals(
        orders.stream().map(Lease::token).toList(),
        answered(program::locks).stream().map(HeldLock::token).toList());
  }

  /** Returns "done", or the reason of the failure. */
  private static String outcome(CompletionStage<?> request) {
    return request
        .handle((done, failure) ->
            failure instanceof LockException refused
                ? refused.reason().name()
                : failure == null ? "done" : failure.toString())
        .toCompletableFuture()
        .join();
  }

  /** Repeats a request until a commander answers it. */
  private static <T> T answered(Supplier<CompletionStage<T>> request) {
    List<CompletableFuture<T>> tries = new ArrayList<>();
    Await.until(
        "a commander answers",
        BOUND,
        () -> {
          tries.add(0, request.get().toCompletableFuture());
          return !outcome(tries.get(0)).equals("UNAVAILABLE");
        });
    return tries.get(0).join();
  }

  private String commander() {
    return program.topology().commander().map(one -> one.node().replace(HOST, "")).orElse("");
  }

  private void promote(String name) {
    awaitVoters();
    Await.until(
        name + " is promoted",
        BOUND,
        () -> outcome(program.topology().promote(name + HOST, Role.COMMANDER)).equals("done"));
    Await.until(name + " commands", BOUND, () -> commander().equals(name));
  }

  private void awaitVoters() {
    Await.until(
        "three voters are present",
        BOUND,
        () ->
            !commander().isEmpty()
                && program.topology().voters().seats().size() == 3
                && program.topology().voters().missing().isEmpty()
                && nodes.values().stream().allMatch(node -> !describe(node).isEmpty()));
  }

  /** Returns an empty text while the node does not answer. */
  private static String describe(Node node) {
    try {
      return node.api.get("/api/v1/node").toString();
    } catch (NotReachableException | ApiException e) {
      return "";
    }
  }

  private Node node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private Path log(String name) {
    return directory.resolve(name + ".log");
  }

  private void replace(String name, List<String> version) throws Exception {
    stop(name);
    start(name, version);
    awaitVoters();
  }

  private void stop(String name) throws InterruptedException {
    node(name).process.destroy();
    assertTrue(node(name).process.waitFor(BOUND.toSeconds(), TimeUnit.SECONDS), "the node leaves");
  }

  private void start(String name, List<String> version) throws IOException {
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
            "--voters=3",
            "--lease=" + LEASE.toSeconds() + "s",
            "--data-dir=" + directory.resolve(name),
            "--strategy=epmd",
            "--hosts=" + String.join(",", VOTERS)));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log(name).toFile());
    builder.environment().put("STARLING_COOKIE", COOKIE);
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
    nodes.put(name, new Node(builder.start(), new ApiClient(URI.create("http://" + http), null)));
  }
}
