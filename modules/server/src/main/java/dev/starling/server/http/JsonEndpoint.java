package dev.starling.server.http;

import java.util.function.Supplier;

/** Responds to GET with a value as JSON. */
record JsonEndpoint(String path, Supplier<?> value) implements Endpoint {
  @Override
  public void handle(Exchange exchange) {
    exchange.json(value.get());
  }
}
