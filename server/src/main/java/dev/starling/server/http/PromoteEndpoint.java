package dev.starling.server.http;

import dev.starling.core.api.Role;
import dev.starling.core.api.Value;
import dev.starling.swarm.SwarmException;
import java.util.concurrent.ExecutionException;

/** Assigns a role: {@code POST /topology/promote}. */
record PromoteEndpoint(String path, NodeHandle node) implements Endpoint {
  @Override
  public HttpMethod method() {
    return HttpMethod.POST;
  }

  @Override
  public void handle(Exchange exchange) throws InterruptedException, ExecutionException {
    Value.Dictionary body = WriteRequests.body(exchange);
    String name = WriteRequests.text(body, "node");
    Role role;
    try {
      role = Role.of(WriteRequests.text(body, "role"));
    } catch (IllegalArgumentException e) {
      throw new ApiError(HttpStatus.UNPROCESSABLE_CONTENT, e.getMessage() + ".");
    }
    try {
      node.swarm().topology().promote(name, role).toCompletableFuture().get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IllegalArgumentException) {
        throw new ApiError(
            HttpStatus.NOT_FOUND,
            "There is no Starling node \"%s\"; GET /api/v1/topology lists all Starling nodes."
                .formatted(name));
      }
      if (e.getCause() instanceof SwarmException) {
        throw new ApiError(HttpStatus.SERVICE_UNAVAILABLE, "This node is ending.");
      }
      throw e;
    }
    exchange.status(HttpStatus.NO_CONTENT);
  }
}
