package dev.starling.browser;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A server with the HTTP API of {@code docs/reference/http.md}, the files of the real dashboard and
 * the data of a {@link Scene}. It can show swarms that are too large for a test machine.
 */
final class StubNode implements AutoCloseable {
  private static final String RESOURCES = "/dev/starling/server/web/";
  private static final long STEP_NANOS = 100_000_000;
  private static final String END_OF_HISTORY = "1-0";

  private final Scene scene;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<OutputStream> readers = new CopyOnWriteArrayList<>();
  private final AtomicLong lastId = new AtomicLong();
  private volatile boolean running = true;

  /** The answer of {@code /voters}. */
  volatile String voters = "{\"wanted\":0,\"seats\":[]}";

  /** The answer of {@code /locks}. */
  volatile String locks = "[]";

  /** The answer of {@code /shards}. */
  volatile String shards = "[]";

  /** The answer of {@code /topics}. */
  volatile String topics = "{}";

  /** Answers that replace those of the scene, by path. Each is made from the query. */
  final Map<String, Function<String, Object>> answers = new ConcurrentHashMap<>();

  StubNode(Scene scene) throws IOException {
    this.scene = scene;
    server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), /* backlog */ 0);
    server.setExecutor(threads);
    server.createContext("/", this::answer);
    server.start();
    threads.execute(this::sendChanges);
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String query = exchange.getRequestURI().getQuery();
    if (path.equals("/api/v1/node")) {
      json(exchange, withFleet(query));
      return;
    } else if (answers.containsKey(path)) {
      json(exchange, answers.get(path).apply(query));
      return;
    }
    switch (path) {
      case "/" -> file(exchange, "index.html");
      case "/api/v1/events" -> follow(exchange);
      case "/api/v1/topology" -> json(exchange, scene.topology());
      case "/api/v1/voters" -> json(exchange, voters);
      case "/api/v1/locks" -> json(exchange, locks);
      case "/api/v1/shards" -> json(exchange, shards);
      case "/api/v1/topics" -> json(exchange, topics);
      case "/api/v1/messages/sent" -> json(exchange, "[]");
      case "/api/v1/entries" -> json(exchange, entries(query));
      default -> file(exchange, path.substring(path.lastIndexOf('/') + 1));
    }
  }

  private JsonNode part(String path, Supplier<JsonNode> ofScene) {
    return answers.containsKey(path) ? (JsonNode) answers.get(path).apply("") : ofScene.get();
  }

  /** Lists all nodes, whatever rows the page asks for. */
  private ObjectNode withFleet(String query) {
    ObjectNode self = (ObjectNode) part("/api/v1/node", scene::node).deepCopy();
    self.putIfAbsent("lastEventId", self.stringNode(END_OF_HISTORY));
    JsonNode nodes = part("/api/v1/nodes", scene::nodes);
    JsonNode links = part("/api/v1/links", scene::links);
    ArrayNode absent = self.arrayNode();
    self.path("outbox").path("absent").forEach(absent::add);
    String search = query.replaceFirst(".*search=([^&]*).*|.*", "$1").replace('+', ' ');
    ObjectNode fleet =
        self.putObject("fleet").set("nodes", nodes).set("links", links).set("absent", absent);
    fleet.put(
        "matches",
        count(nodes, node -> node.toString().contains(search))
            + count(absent, node -> node.toString().contains(search)));
    ObjectNode totals =
        fleet
            .putObject("totals")
            .put("absent", absent.size())
            .put("unsettled", scene.unsettled())
            .putNull("rttMs");
    for (String status : List.of("healthy", "suspect", "down")) {
      totals.put(status, count(nodes, node -> node.path("status").asString("").equals(status)));
    }
    totals.put("problems", count(nodes, node -> !node.path("problems").isEmpty()));
    totals.put("leaves", count(nodes, node -> node.path("leaf").asBoolean(false)));
    for (String key : List.of("sent", "dropped")) {
      totals.put(key, links.valueStream().mapToLong(link -> link.path(key).asLong(0)).sum());
    }
    return self;
  }

  private static long count(JsonNode all, Predicate<JsonNode> counts) {
    return all.valueStream().filter(counts).count();
  }

  /** Returns all entries of the kind in the query, in one page. */
  private ObjectNode entries(String query) {
    ObjectNode overlay = scene.overlay();
    ObjectNode page = overlay.objectNode().putNull("next");
    page.putObject("counts");
    ArrayNode entries = page.putArray("entries");
    String kind = query.replaceFirst("^kind=(\\w+).*", "$1");
    BiConsumer<String, JsonNode> add =
        (id, value) -> entries.addObject().put("kind", kind).put("id", id).set("value", value);
    if (kind.equals("waypoint")) {
      overlay.path("waypoints").forEach(value -> add.accept(value.path("id").asString(), value));
    } else {
      overlay.path(kind.equals("entity") ? "entities" : kind + "s").forEachEntry(add);
    }
    return page;
  }

  private static void file(HttpExchange exchange, String name) throws IOException {
    try (InputStream in = StubNode.class.getResourceAsStream(RESOURCES + name)) {
      String type =
          name.endsWith("js")
              ? "text/javascript"
              : name.endsWith("css")
                  ? "text/css"
                  : name.endsWith("svg") ? "image/svg+xml" : "text/html; charset=utf-8";
      byte[] content = in == null ? new byte[0] : in.readAllBytes();
      exchange.getResponseHeaders().set("Content-Type", type);
      exchange.sendResponseHeaders(
          in == null ? 404 : 200, content.length == 0 ? -1 : content.length);
      exchange.getResponseBody().write(content);
    } finally {
      exchange.close();
    }
  }

  private static void json(HttpExchange exchange, Object json) throws IOException {
    send(exchange, "application/json", json.toString());
  }

  private static void send(HttpExchange exchange, String type, String text) throws IOException {
    byte[] content = text.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", type);
    exchange.sendResponseHeaders(200, content.length);
    exchange.getResponseBody().write(content);
    exchange.close();
  }

  private void follow(HttpExchange exchange) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", "text/event-stream; charset=utf-8");
    exchange.sendResponseHeaders(200, 0);
    OutputStream out = exchange.getResponseBody();
    synchronized (out) {
      for (Object event : scene.history()) {
        out.write(frame(END_OF_HISTORY, event).getBytes(StandardCharsets.UTF_8));
      }
      out.flush();
      readers.add(out);
    }
  }

  private static String frame(String id, Object event) {
    return "id: " + id + "\ndata: " + event + "\n\n";
  }

  private void sendChanges() {
    while (running) {
      LockSupport.parkNanos(STEP_NANOS);
      StringBuilder frames = new StringBuilder();
      for (Object event : scene.step()) {
        frames.append(frame("1-" + lastId.incrementAndGet(), event));
      }
      byte[] content = frames.toString().getBytes(StandardCharsets.UTF_8);
      for (OutputStream reader : readers) {
        try {
          synchronized (reader) {
            reader.write(content);
            reader.flush();
          }
        } catch (IOException e) {
          readers.remove(reader);
        }
      }
    }
  }

  @Override
  public void close() {
    running = false;
    server.stop(0);
    threads.shutdownNow();
  }
}
