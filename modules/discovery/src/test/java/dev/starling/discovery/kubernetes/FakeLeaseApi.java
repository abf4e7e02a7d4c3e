package dev.starling.discovery.kubernetes;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.io.JsonStringEncoder;
import tools.jackson.core.json.JsonFactory;

/**
 * Serves the lease {@code fleet/shop} like a Kubernetes API server, and provides the service
 * account files of a pod. It uses HTTP, because {@link Authority} takes seconds to create
 * certificates.
 */
final class FakeLeaseApi implements AutoCloseable {
  private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/fleet/leases";

  private final Path account;
  private final HttpServer server;
  private final List<String> methods = new ArrayList<>();

  /** The object; empty if it does not exist. */
  private Map<String, Object> lease = Map.of();

  private int version;
  private String token = "token-1";
  private @Nullable Answer fixed;
  private boolean stalled;
  private int refusals;
  private int refusalStatus;
  private String retryAfter = "";

  private record Answer(int status, String body) {}

  FakeLeaseApi(Path account) throws IOException, GeneralSecurityException {
    this.account = account;
    Files.writeString(account.resolve("ca.crt"), anyCertificate());
    Files.writeString(account.resolve("namespace"), "fleet");
    Files.writeString(account.resolve("token"), token);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::serve);
    server.start();
  }

  private static String anyCertificate() throws GeneralSecurityException {
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init((KeyStore) null);
    byte[] der =
        ((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers()[0].getEncoded();
    return "-----BEGIN CERTIFICATE-----\n"
        + Base64.getMimeEncoder().encodeToString(der)
        + "\n-----END CERTIFICATE-----\n";
  }

  KubernetesLeases store() {
    return KubernetesLeases.builder("shop")
        .apiServer(URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
        .serviceAccount(account)
        .build(Map.of());
  }

  /**
   * Creates or changes the lease, as {@code kubectl apply} does. Quotes are written as {@code '}.
   */
  synchronized void apply(String patch) {
    store(merge(merge(lease, Map.of("kind", "Lease")), parse(patch.replace('\'', '"'))));
  }

  synchronized void delete() {
    lease = Map.of();
  }

  /** Returns a field of the lease as text; "null" if it is absent. */
  synchronized String field(String... path) {
    return String.valueOf(at(lease, path));
  }

  /** Gives this answer to all further requests. */
  synchronized void answers(int status, String body) {
    fixed = new Answer(status, body);
  }

  /** Answers the next requests with this status and {@code Retry-After}. */
  synchronized void refuses(int requests, int status, String retryAfter) {
    this.refusals = requests;
    this.refusalStatus = status;
    this.retryAfter = retryAfter;
  }

  /** Leaves further requests without an answer. */
  synchronized void stalls() {
    stalled = true;
  }

  synchronized void acceptsOnly(String token) {
    this.token = token;
  }

  /** Returns the method of each request so far. */
  synchronized List<String> methods() {
    return List.copyOf(methods);
  }

  private synchronized void serve(HttpExchange exchange) throws IOException {
    methods.add(exchange.getRequestMethod());
    if (stalled) {
      return;
    }
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      Answer answer = fixed != null ? fixed : answer(exchange, body);
      byte[] bytes = answer.body.getBytes(StandardCharsets.UTF_8);
      // Without this header, each answer waits 40 ms for a delayed acknowledgement of TCP.
      exchange.getResponseHeaders().set("Connection", "close");
      exchange.sendResponseHeaders(answer.status, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  private Answer answer(HttpExchange exchange, String body) {
    if (refusals > 0) {
      refusals--;
      exchange.getResponseHeaders().set("Retry-After", retryAfter);
      return failure(refusalStatus, "later");
    }
    if (!("Bearer " + token).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
      return failure(401, "Unauthorized");
    }
    String type = exchange.getRequestHeaders().getFirst("Content-Type");
    String request = exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + type;
    return switch (request) {
      case "GET " + LEASES + "/shop null" ->
          lease.isEmpty() ? failure(404, "not found") : new Answer(200, json(lease));
      case "POST " + LEASES + " application/json" ->
          lease.isEmpty() ? new Answer(201, store(parse(body))) : failure(409, "already exists");
      case "PATCH " + LEASES + "/shop application/merge-patch+json" -> patch(parse(body));
      default -> failure(400, request);
    };
  }

  private Answer patch(Map<String, Object> patch) {
    if (lease.isEmpty()) {
      return failure(404, "not found");
    }
    Object expected = at(patch, "metadata", "resourceVersion");
    if (expected != null && !expected.equals(at(lease, "metadata", "resourceVersion"))) {
      return failure(409, "the object has been modified");
    }
    return new Answer(200, store(merge(lease, patch)));
  }

  /** Keeps the version if nothing has changed, like the real server. */
  private String store(Map<String, Object> next) {
    if (!next.equals(lease)) {
      lease = merge(next, Map.of("metadata", Map.of("resourceVersion", "" + ++version)));
    }
    return json(lease);
  }

  private static Answer failure(int status, String message) {
    return new Answer(status, KubernetesJson.status(status, message));
  }

  private static @Nullable Object at(Map<?, ?> from, String... path) {
    Object value = from;
    for (String name : path) {
      value = value instanceof Map<?, ?> object ? object.get(name) : null;
    }
    return value;
  }

  private static Map<String, Object> merge(Map<?, ?> target, Map<?, ?> patch) {
    Map<String, Object> merged = new TreeMap<>();
    target.forEach((name, value) -> merged.put((String) name, value));
    patch.forEach((name, value) ->
        merged.merge(
            (String) name,
            value,
            (a, b) -> a instanceof Map<?, ?> x && b instanceof Map<?, ?> y ? merge(x, y) : b));
    return merged;
  }

  private static Map<String, Object> parse(String text) {
    try (JsonParser parser = new JsonFactory().createParser(ObjectReadContext.empty(), text)) {
      parser.nextToken();
      return object(parser);
    }
  }

  private static Map<String, Object> object(JsonParser parser) {
    Map<String, Object> object = new TreeMap<>();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      object.put(
          parser.currentName(),
          switch (parser.nextToken()) {
            case START_OBJECT -> object(parser);
            case VALUE_NUMBER_INT -> parser.getLongValue();
            default -> parser.getString();
          });
    }
    return object;
  }

  private static String json(Object value) {
    if (value instanceof Map<?, ?> object) {
      StringJoiner fields = new StringJoiner(",", "{", "}");
      object.forEach((name, field) -> fields.add(json(name) + ":" + json(field)));
      return fields.toString();
    }
    if (value instanceof String text) {
      StringBuilder quoted = new StringBuilder("\"");
      JsonStringEncoder.getInstance().quoteAsString(text, quoted);
      return quoted.append('"').toString();
    }
    return value.toString();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
