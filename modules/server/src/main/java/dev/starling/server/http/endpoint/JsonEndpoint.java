package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import java.util.function.Supplier;

/** Responds to GET with a value as JSON. */
record JsonEndpoint(String path, Supplier<?> value) implements Endpoint {
  @Override
  public void handle(Exchange exchange) {
    exchange.json(value.get());
  }
}
