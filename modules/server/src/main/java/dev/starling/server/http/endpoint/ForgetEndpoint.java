package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;

/** Forgets a member that is down: {@code POST /forget}. */
record ForgetEndpoint(String path, NodeHandle node) implements Endpoint {
  @Override
  public HttpMethod method() {
    return HttpMethod.POST;
  }

  @Override
  public void handle(Exchange exchange) {
    String name = WriteRequests.text(WriteRequests.fields(exchange, "node"), "node");
    TopologyChange.await(node.swarm().monitor().forget(name), HttpStatus.UNPROCESSABLE_CONTENT);
    exchange.status(HttpStatus.NO_CONTENT);
  }
}
