package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Pattern;

/** Serves the description of all endpoints. */
record OpenApiEndpoint(String path) implements Endpoint {
  private static final String RESOURCE = "/dev/starling/server/openapi.json";
  private static final String SERVER_IN_RESOURCE = "http://127.0.0.1:4040";
  private static final Pattern HOST_AND_PORT = Pattern.compile("[\\w.:\\[\\]-]{1,255}:\\d+");

  @Override
  public void handle(Exchange exchange) throws IOException {
    try (InputStream in = OpenApiEndpoint.class.getResourceAsStream(RESOURCE)) {
      String document =
          new String(Objects.requireNonNull(in, RESOURCE).readAllBytes(), StandardCharsets.UTF_8);
      exchange.contentType(JSON).result(document.replace(SERVER_IN_RESOURCE, serverOf(exchange)));
    }
  }

  /** A saved document needs an absolute address, but behind a proxy this node does not know it. */
  private static String serverOf(Exchange exchange) {
    String host = exchange.header("Host");
    return host == null || exchange.looksForwarded() || !HOST_AND_PORT.matcher(host).matches()
        ? "/"
        : (exchange.isSecure() ? "https://" : "http://") + host;
  }
}
