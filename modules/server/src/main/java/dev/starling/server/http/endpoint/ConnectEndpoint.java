package dev.starling.server.http.endpoint;

import dev.starling.erldist.internal.Causes;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.swarm.SwarmException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * Connects to a node: {@code POST /connect}. Responds when the connection is established or has
 * failed.
 */
record ConnectEndpoint(String path, NodeHandle node) implements Endpoint {
  @Override
  public HttpMethod method() {
    return HttpMethod.POST;
  }

  @Override
  public void handle(Exchange exchange) throws InterruptedException, ExecutionException {
    String name = WriteRequests.text(WriteRequests.fields(exchange, "node"), "node");
    CompletionStage<Void> connecting;
    try {
      connecting = node.swarm().connect(name);
    } catch (IllegalArgumentException e) {
      throw new ApiError(HttpStatus.UNPROCESSABLE_CONTENT, e.getMessage() + ".");
    }
    try {
      // Bounded: dialing fails after 14 s at the latest.
      connecting.toCompletableFuture().get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof SwarmException failure) {
        throw new ApiError(HttpStatus.BAD_GATEWAY, Causes.describe(failure) + ".");
      }
      throw e;
    }
    exchange.status(HttpStatus.NO_CONTENT);
  }
}
