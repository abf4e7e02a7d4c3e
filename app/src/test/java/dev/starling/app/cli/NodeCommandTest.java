package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.Main;
import dev.starling.app.client.ApiClient;
import dev.starling.app.client.EventStream;
import dev.starling.app.client.EventText;
import dev.starling.erldist.support.Ports;
import dev.starling.testkit.support.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Starts and stops nodes as separate processes. */
@Tag("full")
class NodeCommandTest {
  private static final Map<String, String> COOKIE = Map.of("STARLING_COOKIE", "node-command-test");

  @Test
  void sigtermLeavesTheSwarmCleanly() throws Exception {
    int epmdPort = Ports.free();
    int gossipPort = Ports.free();
    Process stays = start("stays@127.0.0.1", epmdPort, gossipPort);
    Process leaves = start("leaves@127.0.0.1", epmdPort, gossipPort);
    try (EventStream events = new ApiClient(url(stays), null).events("0")) {
      assertEquals("leaves@127.0.0.1 is up (starling)", next(events, "node_up"));
      ApiClient other = new ApiClient(url(leaves), null);
      Await.until("both nodes are connected", () -> !other.get("/api/v1/nodes").isEmpty());

      leaves.destroy();

      assertEquals("leaves@127.0.0.1 is down: left", next(events, "node_down"));
      assertEquals("leaves@127.0.0.1 is forgotten", next(events, "node_forgotten"));
      assertTrue(leaves.waitFor(20, TimeUnit.SECONDS));
      assertEquals(0, leaves.exitValue());
    } finally {
      leaves.destroyForcibly();
      stays.destroyForcibly();
    }
  }

  @Test
  void everyLineOfTheOutputIsAnObjectOnRequest() throws Exception {
    Process node =
        command(
                "logs@127.0.0.1",
                "--epmd=none",
                "--dist-port=9100",
                "--strategy=none",
                "--log-format=json")
            .redirectErrorStream(true)
            .start();
    List<JsonNode> lines = new ArrayList<>();
    try (BufferedReader out = node.inputReader(StandardCharsets.UTF_8)) {
      do {
        lines.add(new JsonMapper().readTree(out.readLine()));
      } while (!lines.get(lines.size() - 1).get("message").asString().contains("has started"));
      // Unlike Process.destroy, this keeps the output open.
      node.toHandle().destroy();
      out.lines().forEach(line -> lines.add(new JsonMapper().readTree(line)));
    } finally {
      node.destroyForcibly();
    }
    assertTrue(
        lines.stream().anyMatch(line -> line.get("message").asString().contains("has left")),
        "the log lasts until the node has left: " + lines);
    assertEquals("logs@127.0.0.1", lines.get(lines.size() - 1).get("node").asString());
  }

  private static String next(EventStream events, String type)
      throws IOException, InterruptedException {
    JsonNode event = events.next();
    while (event != null && !EventText.type(event).equals(type)) {
      event = events.next();
    }
    assertNotNull(event, "the stream ended");
    return EventText.of(event);
  }

  private static URI url(Process node) throws IOException {
    BufferedReader out =
        new BufferedReader(new InputStreamReader(node.getInputStream(), StandardCharsets.UTF_8));
    for (String line = out.readLine(); line != null; line = out.readLine()) {
      if (line.startsWith("http ")) {
        return URI.create(line.substring("http ".length()).strip());
      }
    }
    throw new AssertionError("the node did not start");
  }

  private static Process start(String name, int epmdPort, int gossipPort) throws IOException {
    ProcessBuilder builder =
        // A peer whose hello takes longer than a ping interval is first reported as a BEAM node.
        command(
                name,
                "--log-level=error",
                "--gossip-port=" + gossipPort,
                "--ping-interval=1m",
                "--suspect-after=5m",
                "--down-after=10m")
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
    return builder.start();
  }

  private static ProcessBuilder command(String name, String... options) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "node",
                "--http=127.0.0.1:0",
                "--name=" + name));
    command.addAll(List.of(options));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(COOKIE);
    return builder;
  }
}
