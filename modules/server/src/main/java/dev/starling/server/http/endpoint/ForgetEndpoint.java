package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.swarm.Monitor;

/** Forgets a member that is down: {@code POST /forget}. */
record ForgetEndpoint(String path, NodeHandle node) implements Endpoint {
  @Override
  public HttpMethod method() {
    return HttpMethod.POST;
  }

  @Override
  public void handle(Exchange exchange) {
    String name = WriteRequests.text(WriteRequests.fields(exchange, "node"), "node");
    Monitor monitor = node.swarm().monitor();
    boolean listed = monitor.health(name).isPresent();
    TopologyChange.await(monitor.forget(name), HttpStatus.UNPROCESSABLE_CONTENT);
    if (!listed) {
      exchange.warn(
          "This node lists no member of that name; its neighbors were asked to forget it.");
    }
    exchange.status(HttpStatus.NO_CONTENT);
  }
}
