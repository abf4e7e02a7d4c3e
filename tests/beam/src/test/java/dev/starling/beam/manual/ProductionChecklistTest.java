package dev.starling.beam.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.core.api.Value;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows {@code docs/operations/production.md} with the commented options of {@code
 * deploy/debian/starling.env}, and kills all nodes.
 */
@Tag("full")
class ProductionChecklistTest {
  private static final Path OPTIONS = Path.of("..", "..", "deploy", "debian", "starling.env");
  private static final String HOST = "127.0.0.1";
  private static final String TRUCK = "truck1@fleet";
  private static final String LIMIT = "/api/v1/maps/limits/speed";
  private static final Duration SOON = Duration.ofSeconds(90);
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir Path folder;

  private final List<StarlingProcess> started = new CopyOnWriteArrayList<>();
  private final Map<String, Integer> ports = new LinkedHashMap<>();

  @AfterEach
  void killAll() {
    started.forEach(node -> node.process().destroyForcibly());
    started.forEach(StarlingProcess::close);
    started.clear();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void theSwarmReturnsWithAllThatItHasConfirmed(int count) throws Exception {
    IntStream.range(0, count).forEach(i -> ports.put("base" + i + "@" + HOST, Ports.free()));
    PrivateAuthority authority = writeSecrets();
    try (Epmd epmd = Epmd.start()) {
      List<StarlingProcess> bases = startAll(epmd, false);
      String order = "{\"to\": \"" + TRUCK + "\", \"body\": \"go\", \"lifetimeMs\": 600000}";
      assertEquals(201, call(bases.get(0), "POST", "/api/v1/outbox", order).statusCode());
      HttpResponse<String> written = bases.get(count - 1).put(LIMIT + "?ack=majority", "80");
      assertEquals(204, written.statusCode(), written.body());
      killAll();
      bases = startAll(epmd, true);
      for (StarlingProcess base : bases) {
        Await.until(
            "the write is back", SOON, () -> call(base, "GET", LIMIT, "").statusCode() == 200);
      }
      assertVehicleIsServed(authority, bases);
      HttpResponse<String> backup = call(bases.get(0), "GET", "/api/v1/backup", "");
      assertTrue(backup.statusCode() == 200 && backup.body().contains("limits"), backup.body());
      Process stopped = bases.get(0).process();
      stopped.toHandle().destroy();
      assertTrue(stopped.waitFor(30, TimeUnit.SECONDS));
      assertEquals(0, stopped.exitValue(), bases.get(0).output());
    }
  }

  private PrivateAuthority writeSecrets() throws IOException {
    PrivateAuthority authority = PrivateAuthority.open(folder);
    authority.issue(HOST, List.of(), Duration.ofDays(365));
    authority.issue(TRUCK, List.of(), Duration.ofDays(365));
    Files.writeString(folder.resolve("cookie"), "3f9a1c7e5b2d8f4a6c0e9b7d");
    Files.writeString(folder.resolve("http-token"), StarlingProcess.TOKEN);
    Files.writeString(
        folder.resolve("rights"),
        """
        unlisted refuse
        base*@127.0.0.1 all
        truck*@fleet restricted to:base*@* read:maps/limits/*
        """);
    return authority;
  }

  /** Returns the options of the file, with the addresses and paths of this test. */
  private List<String> options(String name, boolean secondStep) throws IOException {
    String text =
        Files.readString(OPTIONS)
            .replace("/etc/starling", folder.toString())
            .replace("10.0.0.5", HOST)
            .replace("#STARLING_JOIN_ONLY", secondStep ? "STARLING_JOIN_ONLY" : "#")
            .replace("#STARLING_", "STARLING_")
            .replace(
                "STARLING_VOTERS=3",
                ports.size() == 1 ? "STARLING_QUORUM_SIZE=1" : "STARLING_VOTERS=3");
    Map<String, Object> options = new LinkedHashMap<>();
    text.lines()
        .filter(line -> line.startsWith("STARLING_"))
        .map(line -> line.substring("STARLING_".length()).split("=", 2))
        .forEach(pair -> options.put(pair[0].toLowerCase(Locale.ROOT).replace('_', '-'), pair[1]));
    assertEquals(secondStep, options.containsKey("join-only"));
    options.put("name", name);
    options.put("dist-port", String.valueOf(ports.get(name)));
    options.put("hosts", String.join(",", ports.keySet()));
    options.put("data-dir", folder.resolve(name));
    options.put("cookie-file", folder.resolve("cookie"));
    options.put("rights-file", folder.resolve("rights"));
    return options.entrySet().stream().map(it -> "--" + it.getKey() + "=" + it.getValue()).toList();
  }

  private List<StarlingProcess> startAll(Epmd epmd, boolean secondStep) {
    List<CompletableFuture<StarlingProcess>> starts = new ArrayList<>();
    for (String name : ports.keySet()) {
      starts.add(
          CompletableFuture.supplyAsync(
              () -> start(name, epmd, secondStep), task -> new Thread(task).start()));
    }
    CompletableFuture.allOf(starts.toArray(CompletableFuture<?>[]::new)).join();
    List<StarlingProcess> bases = starts.stream().map(CompletableFuture::join).toList();
    for (StarlingProcess base : bases) {
      Await.until(
          base.name() + " is ready, and knows a leader",
          SOON,
          () ->
              base.get("/api/v1/topology").hasNonNull("commander")
                  && call(base, "GET", "/health/ready", "").statusCode() == 200);
    }
    return bases;
  }

  private StarlingProcess start(String name, Epmd epmd, boolean secondStep) {
    try {
      List<String> command = JavaCommand.with("-Xmx128m");
      command.addAll(List.of("dev.starling.app.Main", "node"));
      command.addAll(options(name, secondStep));
      StarlingProcess node = StarlingProcess.startCommand(command, name, epmd.port(), SOON);
      started.add(node);
      return node;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A restricted leaf gets the data and the order from before the kill, and nothing is wrong. */
  private void assertVehicleIsServed(PrivateAuthority authority, List<StarlingProcess> bases) {
    List<Value> orders = new CopyOnWriteArrayList<>();
    try (Swarm truck =
        Swarm.builder()
            .name(TRUCK)
            .leaf(true)
            .bases(HOST + ":" + ports.get(bases.get(0).name()))
            .swarmName("production")
            .dataDirectory(folder.resolve(TRUCK))
            .cookieFile(folder.resolve("cookie"))
            .rightsFile(folder.resolve("rights"))
            .tls(authority.certificate(TRUCK), authority.key(TRUCK), authority.certificate())
            .start()) {
      truck.comms().onMessage(message -> orders.add(message.body()));
      Await.until("the order arrives", SOON, () -> orders.contains(Value.of("go")));
      var limits = truck.map("limits", String.class, Integer.class);
      Await.until("the limit arrives", SOON, () -> limits.get("speed").equals(Optional.of(80)));
      for (StarlingProcess base : bases) {
        Await.until(
            base.name() + " has no problem that would fire an alert",
            SOON,
            () -> base.get("/api/v1/node").get("problems").isEmpty());
      }
    }
  }

  private static HttpResponse<String> call(
      StarlingProcess node, String method, String path, String json)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        node.request(path)
            .timeout(SOON)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(json));
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
