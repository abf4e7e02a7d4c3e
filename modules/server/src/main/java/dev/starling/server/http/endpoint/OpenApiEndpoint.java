package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/** Serves the description of all endpoints. */
record OpenApiEndpoint(String path) implements Endpoint {
  private static final String RESOURCE = "/dev/starling/server/openapi.json";

  @Override
  public void handle(Exchange exchange) throws IOException {
    try (InputStream in = OpenApiEndpoint.class.getResourceAsStream(RESOURCE)) {
      exchange.contentType(JSON).result(Objects.requireNonNull(in, RESOURCE).readAllBytes());
    }
  }
}
