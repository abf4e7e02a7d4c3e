package dev.starling.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.FakeNode;
import dev.starling.app.client.ApiClient;
import dev.starling.app.client.EventStream;
import dev.starling.app.client.NodeUrl;
import dev.starling.core.api.Quorum;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.server.json.PathId;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import dev.starling.testkit.support.HttpProgram;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** A real node behind real nginx and HAProxy, and in front of a real Prometheus. */
@Tag("full")
class ProxiesTest {
  private static final String TOKEN = "t0ken";
  private static final byte[] NO_BODY = {};

  private static final List<String> NAMES =
      List.of(
          "dir",
          "dir/",
          "/",
          "a//b",
          ".",
          "..",
          "a/../b",
          "../../x",
          "%",
          "%2F",
          "+ ;?#&=",
          " ",
          "a\\b",
          "München😀",
          "\u202e");

  private static final List<String> KEYS =
      Stream.concat(NAMES.stream(), Stream.of("", "\0", "a\nb", "\u007f\u009b")).toList();

  private static Swarm swarm;
  private static SwarmServer server;

  @TempDir private Path folder;

  @BeforeAll
  static void start() {
    swarm =
        Swarm.builder()
            .quorum(Quorum.ONE)
            .name("behind@127.0.0.1")
            .cookie("x")
            .epmd(EpmdMode.NONE)
            .start();
    server = SwarmServer.builder(swarm).http("127.0.0.1:0").token(TOKEN).readToken("r").start();
  }

  @AfterAll
  static void stop() {
    server.close();
    swarm.close();
  }

  private static ApiClient client(String url) {
    return new ApiClient(NodeUrl.parse(url), TOKEN, null);
  }

  private static Run run(String url, String... arguments) {
    return Run.with(Map.of("STARLING_URL", url, "STARLING_TOKEN", TOKEN), arguments);
  }

  private static String printed(String url, String... arguments) {
    Run run = run(url, arguments);
    assertEquals(0, run.exitCode(), List.of(arguments) + ": " + run.err());
    return run.out();
  }

  private static Socket request(int port, String line, String... headers) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(60_000);
    String head = line + " HTTP/1.1\r\nHost: localhost:" + port + "\r\n";
    socket
        .getOutputStream()
        .write((head + String.join("\r\n", headers) + "\r\n\r\n").getBytes(UTF_8));
    return socket;
  }

  private static String answer(int port, String line, String... headers) throws IOException {
    Stream<String> all = Stream.concat(Stream.of(headers), Stream.of("Connection: close"));
    try (Socket socket = request(port, line, all.toArray(String[]::new))) {
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  static List<Proxy> proxies() {
    return Boolean.getBoolean("starling.long")
        ? List.of(Proxy.values())
        : List.of(Proxy.NGINX_WITH_URI, Proxy.HAPROXY);
  }

  @ParameterizedTest
  @MethodSource("proxies")
  void keysEventsAndThePagePass(Proxy kind) throws Exception {
    try (Proxy.Running proxy = kind.start(folder, server.port())) {
      ApiClient api = client(proxy.url());
      try (EventStream events = api.events(null)) {
        for (String key : KEYS) {
          api.send("PUT", "/api/v1/sets/" + kind + "/" + PathId.encode(key), NO_BODY);
          assertEquals(key, nextKey(events, kind.name()));
        }
      }
      assertEquals(Set.copyOf(KEYS), swarm.set(kind.name(), String.class).asSet());
      Await.until(
          "the node has ended the stream",
          () -> {
            swarm.counter("news").add(1).toCompletableFuture().get();
            return server.eventStreams() == 0;
          });

      String get = "GET " + proxy.prefix() + "/api/v1/node";
      String token = "Authorization: Bearer " + TOKEN;
      String own = "Origin: http://localhost:" + proxy.port();
      assertTrue(answer(proxy.port(), get, token, own, "Starling-Page: 1").contains("behind@"));
      assertTrue(answer(proxy.port(), get, token, "Origin: http://localhost:1").contains(" 403 "));
    }
  }

  private static String nextKey(EventStream events, String name) throws Exception {
    while (true) {
      JsonNode event = Objects.requireNonNull(events.next(), "the stream has ended");
      if (event.path("name").asString("").equals(name)) {
        return event.path("key").asString();
      }
    }
  }

  @Test
  void commandsTakeAnyNameAndKey() throws Exception {
    try (Proxy.Running proxy = Proxy.NGINX_WITH_URI.start(folder, server.port())) {
      String url = proxy.url();
      for (String name : Boolean.getBoolean("starling.long") ? NAMES : List.of("../dir/")) {
        printed(url, "map", "put", name, "", "1");
        printed(url, "map", "put", name, name, "2", "--ttl=1h", "--ack=all");
        assertEquals("2\n", printed(url, "map", "get", name, name));
        printed(url, "map", "rm", name, name);
        assertEquals("{\"\":1}\n", printed(url, "map", "get", name, "--json"));
        assertEquals(Map.of("", 1), swarm.map(name, String.class, Integer.class).asMap());
        assertEquals("3\n", printed(url, "counter", "add", name, "3"));
        assertEquals(3, swarm.counter(name).value());
        printed(url, "entity", "put", name, "{}");
        assertTrue(client(url).get("/api/v1/overlay").path("entities").has(name), name);
        printed(url, "lock", name, "--wait=1m", "--ttl=1h", "--", "true");
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NGINX_OF_DEPLOY", "HAPROXY_OF_DEPLOY"})
  void theConfigurationsKeepPathsAndExposeNoNodeWithoutAToken(Proxy kind) throws Exception {
    try (Proxy.Running proxy = kind.start(folder, server.port())) {
      String put = "PUT /starling/api/v1/sets/raw" + kind + "/a%2F%2Fb%2F";
      answer(proxy.port(), put, "Authorization: Bearer " + TOKEN, "Content-Length: 0");
      assertEquals(Set.of("a//b/"), swarm.set("raw" + kind, String.class).asSet());
    }
    try (FakeNode open = FakeNode.started();
        Proxy.Running proxy = kind.start(folder, open.url().getPort())) {
      assertTrue(answer(proxy.port(), "GET /starling/api/v1/node").contains("--http-token"));
    }
  }

  @Test
  void nginxRepeatsOnlyReadsWhoseAnswerIsLost() throws Exception {
    try (ServerSocket crashing = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      String servers =
          "server 127.0.0.1:%s max_fails=0; server 127.0.0.1:4040 backup;"
              .formatted(crashing.getLocalPort());
      try (Proxy.Running proxy =
          Proxy.NGINX_OF_DEPLOY.start(
              folder, server.port(), text -> text.replace("server 127.0.0.1:4040;", servers))) {
        for (String method : List.of("PUT", "DELETE", "GET")) {
          String line = method + " /starling/api/v1/sets/lost" + (method.equals("GET") ? "" : "/k");
          try (Socket client = request(proxy.port(), line, "Authorization: Bearer " + TOKEN)) {
            try (Socket received = crashing.accept()) {
              assertEquals(method.charAt(0), received.getInputStream().read());
            }
            assertEquals(
                method.equals("GET") ? "HTTP/1.1 200" : "HTTP/1.1 502",
                new String(client.getInputStream().readNBytes(12), UTF_8));
          }
        }
      }
    }
  }

  @Test
  void errorsOfAProxyAreNamed() throws Exception {
    try (Proxy.Running proxy = Proxy.NGINX_WITH_URI.start(folder, Ports.free())) {
      assertEquals(
          "starling locks: a proxy or another server at %s answers with HTTP status 502; it gets no answer from the node\n"
              .formatted(proxy.url()),
          run(proxy.url(), "locks").err());
      assertTrue(run(proxy.url() + "x", "locks").err().contains("404; check the path in --url"));
    }
    try (Proxy.Running proxy = Proxy.NGINX_WITHOUT_PREFIX.start(folder, server.port())) {
      assertTrue(run(proxy.url() + "/starling", "locks").err().contains("a proxy must remove it"));
    }
  }

  @Test
  void promtoolAcceptsTheMetrics() throws Exception {
    Path metrics = folder.resolve("metrics");
    client(server.url().toString()).download("/metrics", metrics, bytes -> {});

    Process check =
        HttpProgram.command("promtool", "check", "metrics").redirectInput(metrics.toFile()).start();

    assertEquals("", new String(check.getInputStream().readAllBytes(), UTF_8));
    assertEquals(0, check.waitFor());
    assertTrue(Files.readString(metrics).contains("\nprocess_cpu_seconds_total "));
  }

  @Test
  @Tag("long")
  void prometheusScrapesWithTheConfiguration() throws Exception {
    Path monitoring = Path.of("..", "deploy", "monitoring");
    Files.copy(monitoring.resolve("alerts.yaml"), folder.resolve("alerts.yaml"));
    Files.writeString(folder.resolve("starling-token"), "r\n");
    Files.writeString(
        folder.resolve("prometheus.yaml"),
        Files.readString(monitoring.resolve("prometheus.yaml"))
            .replace("15s", "1s")
            .replaceFirst("targets: .*", "targets: [\"127.0.0.1:" + server.port() + "\"]"));
    int port = Ports.free();
    String[] options = {
      "--config.file=prometheus.yaml",
      "--storage.tsdb.path=data",
      "--web.listen-address=127.0.0.1:" + port
    };
    HttpProgram prometheus = HttpProgram.start(folder, port, "prometheus", options);
    try (prometheus) {
      Await.until(
          "Prometheus has the metrics",
          () -> answer(port, "GET /api/v1/query?query=starling_info").contains("behind@"));
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "HAPROXY")
  @Tag("long")
  void aClientThatVanishesStopsWaitingForALock(Proxy kind) throws Exception {
    try (Proxy.Running proxy = kind.start(folder, server.port());
        Lease held = swarm.lock(kind.name()).acquire(Duration.ofMinutes(1))) {
      String post = "POST " + proxy.prefix() + "/api/v1/locks/" + held.name() + "?wait=15s&ttl=1d";
      long begin = System.nanoTime();
      Socket client =
          request(proxy.port(), post, "Authorization: Bearer " + TOKEN, "Content-Length: 0");
      try (client) {
        Await.until("the request waits", ProxiesTest::waitsForALock);
      }
      Await.until("the request has ended", () -> !waitsForALock());
      assertTrue(System.nanoTime() - begin < 15e9, "it has not ended by its own timeout");
    }
    swarm.lock(kind.name()).acquire(Duration.ofSeconds(10)).close();
  }

  /** By default, HAProxy does not tell the node that a client has gone. */
  @Test
  @Tag("long")
  void aLockForACommandThatHasVanishedEndsSoon() throws Exception {
    try (Proxy.Running proxy = Proxy.HAPROXY.start(folder, server.port());
        TcpProxy line = new TcpProxy(proxy.port())) {
      try (Lease held = swarm.lock("vanished").acquire(Duration.ofMinutes(1))) {
        String[] lock = {"lock", held.name(), "--wait=1m", "--ttl=1h", "--", "true"};
        CompletableFuture<Run> waiting =
            CompletableFuture.supplyAsync(() -> run(line.url() + proxy.prefix(), lock));
        Await.until("the command waits", ProxiesTest::waitsForALock);
        line.cut();
        assertEquals(3, waiting.get().exitCode());
      }
      Await.until("the request has got the lock", () -> !waitsForALock());
      assertTrue(swarm.lock("vanished").tryAcquire().isEmpty());
      swarm.lock("vanished").acquire(Duration.ofMinutes(1)).close();
    }
  }

  private static boolean waitsForALock() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Stream::of)
        .anyMatch(frame -> frame.toString().contains("LocksEndpoint.acquire"));
  }

  @ParameterizedTest
  @EnumSource(names = {"NGINX_OF_DEPLOY", "HAPROXY_OF_DEPLOY"})
  @Tag("long")
  void aLongWaitGetsTheAnswerOfTheNode(Proxy kind) throws Exception {
    try (Proxy.Running proxy = kind.start(folder, server.port());
        Lease held = swarm.lock("long" + kind).acquire(Duration.ofMinutes(1));
        Socket client =
            request(
                proxy.port(),
                "POST /starling/api/v1/locks/" + held.name() + "?wait=65s&ttl=1m",
                "Authorization: Bearer " + TOKEN,
                "Content-Length: 0")) {
      client.setSoTimeout(120_000);
      assertEquals("409", new String(client.getInputStream().readNBytes(12), UTF_8).substring(9));
    }
  }

  @Test
  @Tag("long")
  void aQuietStreamOutlastsTheTimeoutsOfTheProxies() throws Exception {
    try (Proxy.Running nginx = Proxy.NGINX_WITH_URI.start(folder, server.port());
        Proxy.Running haproxy = Proxy.HAPROXY.start(folder, server.port());
        EventStream first = client(nginx.url()).events(null);
        EventStream second = client(haproxy.url()).events(null)) {
      Thread.sleep(65_000);
      swarm.set("late", String.class).add("k").toCompletableFuture().get();

      assertEquals("k", nextKey(first, "late"));
      assertEquals("k", nextKey(second, "late"));
    }
  }
}
