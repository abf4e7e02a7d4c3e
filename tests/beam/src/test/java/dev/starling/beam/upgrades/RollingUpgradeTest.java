package dev.starling.beam.upgrades;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.Main;
import dev.starling.app.client.ApiClient;
import dev.starling.beam.support.Await;
import dev.starling.beam.support.EarlierVersion;
import dev.starling.erldist.support.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Replaces the nodes of a swarm of an {@link EarlierVersion} by this version, one at a time. */
@Tag("full")
class RollingUpgradeTest {
  private static final Duration BOUND = Duration.ofSeconds(90);
  private static final List<String> NAMES = List.of("a@127.0.0.1", "b@127.0.0.1", "c@127.0.0.1");
  private static final List<String> THIS_VERSION =
      List.of("-cp", System.getProperty("java.class.path"), Main.class.getName());

  private record Node(Process process, ApiClient api) {}

  private final Map<String, Node> nodes = new TreeMap<>();
  private final Set<String> written = new TreeSet<>();
  private int epmdPort;
  @TempDir private Path directory;

  @BeforeEach
  void choosePort() throws IOException {
    epmdPort = Ports.free();
  }

  @AfterEach
  void killAll() {
    nodes.values().forEach(node -> node.process.destroyForcibly().onExit().join());
  }

  @Test
  void dataAndLeaderSurvive() throws Exception {
    List<String> earlier = EarlierVersion.arguments(Files.createDirectory(directory.resolve("x")));
    Map<String, Process> started = new TreeMap<>();
    for (String name : NAMES) {
      started.put(name, start(name, earlier));
    }
    for (String name : NAMES) {
      nodes.put(name, new Node(started.get(name), api(started.get(name))));
    }
    checkSwarm("before");

    for (String name : NAMES) {
      Process process = nodes.get(name).process;
      process.destroy();
      assertTrue(process.waitFor(BOUND.toSeconds(), TimeUnit.SECONDS), "the node leaves");
      Process replaced = start(name, THIS_VERSION);
      nodes.put(name, new Node(replaced, api(replaced)));
      // Earlier versions may not know that entries expire.
      nodes.get(name).api.send("PUT", "/api/v1/maps/m/k?ttlMs=60000", bytes("1"));
      checkSwarm(name);
    }
  }

  /** Writes on each node, and checks that all nodes agree and have refused nothing. */
  private void checkSwarm(String prefix) throws Exception {
    Await.until("all nodes have the same commander", BOUND, this::hasCommander);
    for (Map.Entry<String, Node> node : nodes.entrySet()) {
      String id = prefix + "-" + node.getKey();
      node.getValue().api.send("PUT", "/api/v1/overlay/entities/" + id, bytes("{\"n\":1}"));
      written.add(id);
    }
    for (Node node : nodes.values()) {
      Await.until("the node has all data", BOUND, () -> entities(node).equals(written));
      Path metrics = directory.resolve("metrics");
      node.api.download("/metrics", metrics);
      assertEquals(
          List.of(),
          Files.readAllLines(metrics).stream()
              .filter(line -> line.matches("starling_(messages_(unknown|malformed)|\\w*refused).*"))
              .filter(line -> !line.endsWith(" 0.0"))
              .toList());
    }
  }

  private boolean hasCommander() throws Exception {
    Set<String> commanders = new TreeSet<>();
    for (Node node : nodes.values()) {
      JsonNode topology = node.api.get("/api/v1/topology");
      commanders.add(topology.get("nodes").size() + " nodes, " + topology.get("commander"));
    }
    return commanders.size() == 1 && commanders.toString().matches("\\[3 nodes, \".*\"]");
  }

  private static Set<String> entities(Node node) throws Exception {
    return new TreeSet<>(node.api.get("/api/v1/overlay").get("entities").propertyNames());
  }

  private static byte[] bytes(String json) {
    return json.getBytes(StandardCharsets.UTF_8);
  }

  private Process start(String name, List<String> version) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m"));
    command.addAll(version);
    command.addAll(
        List.of(
            "node",
            "--name=" + name,
            "--http=127.0.0.1:0",
            "--log-level=error",
            "--quorum-size=2",
            "--data-dir=" + directory.resolve(name),
            "--strategy=epmd",
            "--hosts=" + NAMES.stream().collect(Collectors.joining(","))));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put("STARLING_COOKIE", "rolling-upgrade-test");
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
    return builder.start();
  }

  /** Waits until the node has printed the address of its API. */
  private static ApiClient api(Process node) throws IOException {
    BufferedReader out = node.inputReader(StandardCharsets.UTF_8);
    for (String line = out.readLine(); line != null; line = out.readLine()) {
      if (line.startsWith("http ")) {
        return new ApiClient(URI.create(line.substring("http ".length()).strip()), null);
      }
    }
    throw new AssertionError("the node did not start");
  }
}
