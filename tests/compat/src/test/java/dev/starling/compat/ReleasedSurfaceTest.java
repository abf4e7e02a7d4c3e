package dev.starling.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.Cli;
import dev.starling.server.SwarmServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares this build with the lists of what the last release offers. After a release, {@code
 * -Dstarling.surface=write} replaces the lists, provided that nothing is broken.
 */
@Tag("slow")
class ReleasedSurfaceTest {
  private static final Path LISTS = Path.of("src", "test", "resources", "released");

  /** A commit may accept a difference, together with an upgrade step. */
  @Test
  void theJavaApiHasLostNothingUnnoticed() throws Exception {
    Surface current = Surfaces.javaApi();
    if ("accept".equals(System.getProperty("starling.surface"))) {
      Files.writeString(LISTS.resolve("java-api.txt"), current.toString());
    }
    check(
        "java-api.txt",
        current,
        "The Java API differs. If users gain by that, write the upgrade step, and run this test"
            + " with -Dstarling.surface=accept");
  }

  @Test
  void commandsAndOptionsAreCompatible() throws Exception {
    check("commands.txt", Surfaces.commands(Cli.commandLine(Map.of())));
  }

  @Test
  void httpRoutesAreCompatible() throws Exception {
    try (Nodes nodes = new Nodes()) {
      SwarmServer node = nodes.start("a", settings -> settings);
      check("routes.txt", Surfaces.routes(Nodes.get(node, "/no-such-path")));
    }
  }

  /** Some metrics exist only with a discovery strategy and a peer that has answered a ping. */
  @Test
  void metricsAreCompatible() throws Exception {
    try (Nodes nodes = new Nodes()) {
      nodes.start("b", settings -> settings);
      SwarmServer node =
          nodes.start("a", settings -> settings.discovery("epmd", Map.of("hosts", "b@127.0.0.1")));
      Nodes.await(
          "the first round-trip time",
          () -> node.swarm().monitor().all().stream().anyMatch(peer -> !peer.rtt().isEmpty()));
      check("metrics.txt", Surfaces.metrics(Nodes.get(node, "/metrics")));
    }
  }

  @Test
  void springPropertiesAreCompatible() throws Exception {
    String name = "META-INF/spring-configuration-metadata.json";
    URL metadata =
        Collections.list(getClass().getClassLoader().getResources(name)).stream()
            .filter(url ->
                url.getPath().matches(".*spring-boot-starter/target/.*|.*/starling-[^/]*!.*"))
            .findFirst()
            .orElseThrow();
    try (InputStream in = metadata.openStream()) {
      check("spring-properties.txt", Surfaces.properties(new String(in.readAllBytes(), UTF_8)));
    }
  }

  private static void check(String list, Surface current) throws IOException {
    check(list, current, "Users of the last release would break");
  }

  private static void check(String list, Surface current, String advice) throws IOException {
    Path file = LISTS.resolve(list);
    List<String> breaks = current.breaksSince(Surface.parse(Files.readString(file)));
    assertTrue(breaks.isEmpty(), () -> advice + ":\n" + String.join("\n", breaks));
    if ("write".equals(System.getProperty("starling.surface"))) {
      Files.writeString(file, current.toString());
    }
    assertFalse(Surface.parse(Files.readString(file)).subjects().isEmpty(), list + " is empty");
  }
}
