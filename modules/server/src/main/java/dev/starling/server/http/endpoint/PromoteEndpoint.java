package dev.starling.server.http.endpoint;

import dev.starling.core.api.Role;
import dev.starling.core.api.Value;
import dev.starling.erldist.input.TypedValues;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.swarm.Topology;

/** Assigns a role: {@code POST /topology/promote}. */
record PromoteEndpoint(String path, NodeHandle node) implements Endpoint {
  @Override
  public HttpMethod method() {
    return HttpMethod.POST;
  }

  @Override
  public void handle(Exchange exchange) {
    Value.Dictionary body = WriteRequests.fields(exchange, "node", "role");
    String name = WriteRequests.text(body, "node");
    Role role;
    try {
      String text = WriteRequests.text(body, "role");
      role = TypedValues.constant(Role.class, text).orElseGet(() -> Role.of(text));
    } catch (IllegalArgumentException e) {
      throw new ApiError(HttpStatus.UNPROCESSABLE_CONTENT, e.getMessage() + ".");
    }
    Topology topology = node.swarm().topology();
    try {
      TopologyChange.await(topology.promote(name, role), HttpStatus.FORBIDDEN);
    } catch (ApiError e) {
      if (e.status() != HttpStatus.FORBIDDEN
          || topology.nodes().stream()
              .anyMatch(it -> it.node().equals(name) && it.birth().isPresent())) {
        throw e;
      }
      throw new ApiError(
          HttpStatus.NOT_FOUND,
          "There is no Starling node \"%s\"; GET /api/v1/topology lists all Starling nodes."
              .formatted(name));
    }
    exchange.status(HttpStatus.NO_CONTENT);
  }
}
