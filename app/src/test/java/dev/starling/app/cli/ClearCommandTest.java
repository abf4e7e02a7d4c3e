package dev.starling.app.cli;

import static dev.starling.app.cli.ServedSwarm.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.starling.swarm.SharedSet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** "map clear" and "set clear". */
@Tag("slow")
class ClearCommandTest {
  private static final List<String> ODD_KEYS =
      List.of("", "dir/", "..", "a b?c=%41", "é", "\u001b[2J\n", "\ud83d\udc26", "\uffee");

  @Test
  @Tag("full")
  void removesAllPagesOfAMapAndNothingElse() throws Exception {
    try (ServedSwarm node = new ServedSwarm()) {
      node.fill("seen", 10_050);
      ODD_KEYS.forEach(key -> node.put("seen", key, 1));
      node.put("seen2", "k1", 1);
      done(node.swarm.set("seen", String.class).add("k1"));

      Run run = node.run("map", "clear", "seen", "--yes");

      assertEquals("removed 10058 entries of the map seen\n", run.out(), run.err());
      assertEquals(0, run.exitCode());
      assertEquals(Map.of(), node.map("seen").entries());
      assertEquals(Map.of("k1", 1), node.map("seen2").entries());
      assertEquals(Set.of("k1"), node.swarm.set("seen", String.class).elements());
    }
  }

  @Test
  void sendsFewRequestsAlsoForTheLongestKeys() throws Exception {
    try (ServedSwarm node = new ServedSwarm();
        RecordingProxy proxy = new RecordingProxy(node.server.url())) {
      for (int i = 1_000; i < 1_600; i++) {
        node.put("seen", "\u0001".repeat(184) + i, i);
      }
      Run run = Run.of("map", "clear", "seen", "--yes", "--url", proxy.url());
      // A run that takes long shows its progress.
      assertEquals(
          new Run(0, "removed 600 entries of the map seen\n", ""),
          new Run(run.exitCode(), run.out(), run.err().replaceAll("removing: .*\n", "")));
      assertEquals(0, node.map("seen").size());
      assertEquals(
          List.of("POST", "POST"), proxy.methods.stream().filter(it -> !it.equals("GET")).toList());
    }
  }

  @Test
  void onlyCountsWithoutYes() throws Exception {
    try (ServedSwarm node = new ServedSwarm()) {
      String name = "a/\u202e";
      SharedSet<String> set = node.swarm.set(name, String.class);
      for (int round = 0; round < 2; round++) {
        ODD_KEYS.forEach(key -> done(set.add(key)));
        assertEquals(
            new Run(
                1,
                "the set a/\\u202e has 8 entries\n",
                "nothing was removed; add --yes to remove them on all nodes\n"),
            node.run("set", "clear", name));
        assertEquals(8, set.size());
        assertEquals(
            "removed 8 entries of the set a/\\u202e\n",
            node.run("set", "clear", name, "--yes").out());
        assertEquals(
            new Run(0, "the set a/\\u202e has 0 entries\n", ""),
            node.run("set", "clear", name, "--yes"));
      }
    }
  }

  @Test
  void aWrongNameOrTokenRemovesNothing() throws Exception {
    try (ServedSwarm node =
        new ServedSwarm(it -> it, http -> http.token("for-writers").readToken("for-readers"))) {
      node.fill("prices", 40);
      for (String name : List.of("", "a\u001bb")) {
        Run run = node.run("map", "clear", name, "--yes", "--token=for-writers");
        assertEquals(1, run.exitCode(), run.toString());
        assertTrue(run.err().contains("A name has 1 to 64 bytes"), run.err());
      }
      assertEquals(2, node.run("map", "clear", "--yes").exitCode());
      for (String token : List.of("wrong", "for-readers")) {
        Run run = node.run("map", "clear", "prices", "--yes", "--token=" + token);
        assertEquals("1 ", run.exitCode() + " " + run.out());
        assertTrue(run.err().contains("token"), run.err());
        assertEquals(token.equals("for-readers"), run.err().contains("stopped after 0 of 40"));
      }
      assertEquals(40, node.map("prices").size());
    }
  }

  @Test
  void theNamesOfNewCommandsAreStillOrdinaryArguments() throws Exception {
    try (ServedSwarm node = new ServedSwarm()) {
      for (String word : List.of("clear", "inspect")) {
        assertEquals(new Run(0, "", ""), node.run("map", "put", word, word, "1"));
        assertEquals(new Run(0, "1\n", ""), node.run("map", "get", word, word));
        assertEquals(new Run(0, "", ""), node.run("map", "rm", word, word));
        assertEquals(new Run(0, "", ""), node.run("set", "add", word, word));
        assertEquals(new Run(0, word + "\n", ""), node.run("set", "get", word));
        assertEquals(new Run(0, word + "\n", ""), node.run("set", "ls", "--prefix", word));
      }
    }
  }

  @Test
  void usesFewConnectionsAndEndsWhileAProgramKeepsAdding() throws Exception {
    try (GrowingSet server = new GrowingSet(/* closesConnections= */ false)) {
      assertEquals(
          "removed 199 entries of the set s\n",
          Run.of("set", "clear", "s", "--yes", "--url", server.url()).out());
      assertTrue(server.ports.size() <= 16, server.ports::toString);
      assertEquals(1, server.refusedBatches.get());
    }
  }

  @Test
  void goesOnIfAServerClosesConnectionsWithoutNotice() throws Exception {
    try (GrowingSet server = new GrowingSet(/* closesConnections= */ true)) {
      Run run = Run.of("set", "clear", "s", "--yes", "--url", server.url());
      assertEquals("removed 199 entries of the set s\n", run.out(), run.err());
      assertFalse(server.ports.size() <= 16, "connections were closed");
    }
  }

  @Test
  @Tag("full")
  void showsItsProgressOnASlowNode() throws Exception {
    try (GrowingSet server = new GrowingSet(/* closesConnections= */ false)) {
      server.pageTime = Duration.ofMillis(2_100);
      List<String> lines =
          Run.of("set", "clear", "s", "--yes", "--url", server.url()).err().lines().toList();
      assertEquals("counting: 200 entries", lines.get(0));
      assertTrue(lines.get(1).matches("removing: \\d+ of 200 entries"), lines::toString);
    }
  }

  /**
   * A node with 200 elements, of which one expires, behind a proxy that refuses batches. After the
   * first reading, its pages never end.
   */
  private static final class GrowingSet implements AutoCloseable {
    /** The clients of all removals. */
    final Set<Integer> ports = ConcurrentHashMap.newKeySet();

    final AtomicInteger refusedBatches = new AtomicInteger();

    volatile Duration pageTime = Duration.ZERO;

    private final AtomicInteger pages = new AtomicInteger();
    private final boolean closesConnections;
    private final HttpServer server;

    GrowingSet(boolean closesConnections) throws IOException {
      this.closesConnections = closesConnections;
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.createContext("/", this::answer);
      server.start();
    }

    String url() {
      return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
      try (exchange) {
        exchange.getResponseHeaders().set("Starling-Api", "1");
        if (exchange.getRequestMethod().equals("GET")) {
          list(exchange);
        } else if (exchange.getRequestMethod().equals("POST")) {
          refusedBatches.incrementAndGet();
          exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(413, -1);
        } else if (ports.add(exchange.getRemoteAddress().getPort()) || !closesConnections) {
          boolean hasExpired = exchange.getRequestURI().getPath().endsWith("/1007");
          exchange.sendResponseHeaders(hasExpired ? 404 : 204, -1);
        }
      }
    }

    private void list(HttpExchange exchange) throws IOException {
      try {
        Thread.sleep(pageTime.toMillis());
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
      int page = pages.getAndIncrement();
      if (page > 0 && page < 5) {
        exchange.getResponseHeaders().set("Link", "<?after=" + page + ">; rel=\"next\"");
      }
      int first = 1_000 * Math.max(page, 1);
      byte[] body =
          IntStream.range(first, first + 200)
              .mapToObj(i -> "\"" + i + "\"")
              .collect(Collectors.joining(",", "[", "]"))
              .getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
      server.stop(0);
    }
  }
}
