package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.Query;
import dev.starling.swarm.Swarm;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** The parameter that lets a list or a stream begin with {@link Swarm#sync}. */
final class Latest {
  static final String PARAMETER = "latest";

  private Latest() {}

  /**
   * Blocks until this node has caught up, if the request asks for that. Unlike the read of one key,
   * it keeps its thread, which it needs to write the answer.
   *
   * @throws ApiError as that read does
   */
  static void await(Exchange exchange, Swarm swarm) {
    if (!new Query(exchange).flag(PARAMETER)) {
      return;
    }
    CompletableFuture<Void> call =
        WriteRequests.checked(() -> swarm.syncAsync(AtomicEntry.WAIT).toCompletableFuture());
    exchange.keepOpenFor(call);
    try {
      exchange.cancelledIfClientLeaves(call).get();
    } catch (ExecutionException e) {
      throw AtomicEntry.refusal(e.getCause());
    } catch (CancellationException e) {
      throw new ApiError(HttpStatus.SERVICE_UNAVAILABLE, "The client has closed its connection.");
    } catch (InterruptedException e) {
      call.cancel(false);
      Thread.currentThread().interrupt();
      throw new ApiError(HttpStatus.SERVICE_UNAVAILABLE, "This node is ending.");
    }
  }
}
