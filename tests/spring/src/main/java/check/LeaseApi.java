package check;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.boot.json.JsonWriter;

/** The part of the Kubernetes API that the Role of the recipe allows: one lease. */
final class LeaseApi implements AutoCloseable {
  private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/prod/leases";

  private final HttpsServer server;
  private Map<String, Object> lease = Map.of();
  private int version;

  LeaseApi(InetSocketAddress address, Path keys, char[] password)
      throws IOException, GeneralSecurityException {
    KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
    managers.init(KeyStore.getInstance(keys.toFile(), password), password);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(managers.getKeyManagers(), null, null);
    server = HttpsServer.create(address, 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.createContext("/", this::serve);
    server.start();
  }

  private synchronized void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      int status =
          switch (exchange.getRequestMethod() + " " + exchange.getRequestURI()) {
            case "GET " + LEASES + "/mail" -> lease.isEmpty() ? 404 : 200;
            case "POST " + LEASES -> lease.isEmpty() ? store(body) : 409;
            case "PATCH " + LEASES + "/mail" ->
                body.contains("\"resourceVersion\":\"" + version + "\"") ? store(body) : 409;
            default -> 403;
          };
      byte[] answer =
          JsonWriter.standard().writeToString(status == 200 ? lease : Map.of()).getBytes(UTF_8);
      exchange.sendResponseHeaders(status, answer.length);
      exchange.getResponseBody().write(answer);
    }
  }

  private int store(String patch) {
    lease = merge(lease, JsonParserFactory.getJsonParser().parseMap(patch));
    lease = merge(lease, Map.of("metadata", Map.of("resourceVersion", "" + ++version)));
    return 200;
  }

  private static Map<String, Object> merge(Map<?, ?> old, Map<?, ?> patch) {
    Map<String, Object> merged = new HashMap<>();
    old.forEach((key, value) -> merged.put((String) key, value));
    patch.forEach(
        (key, value) ->
            merged.compute(
                (String) key,
                (same, before) ->
                    value instanceof Map<?, ?> inner
                        ? merge(before instanceof Map<?, ?> map ? map : Map.of(), inner)
                        : value));
    return merged;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
