package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.swarm.SwarmException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for a change of roles or voters, and passes the reason of a refusal on to the client. */
final class TopologyChange {
  /** Shorter than the time that commands and the dashboard wait for an answer. */
  private static final int TIMEOUT_SECONDS = 11;

  private TopologyChange() {}

  /**
   * Returns when the change has taken effect.
   *
   * @param notAccepted the status if the node refuses the arguments
   * @throws ApiError if the change is refused or takes too long
   */
  static void await(CompletionStage<Void> change, HttpStatus notAccepted) {
    try {
      change.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      if (cause instanceof SwarmException) {
        throw new ApiError(HttpStatus.SERVICE_UNAVAILABLE, "This node is ending.");
      } else if (cause instanceof IllegalArgumentException) {
        throw refusal(notAccepted, cause);
      } else if (cause instanceof IllegalStateException) {
        throw refusal(HttpStatus.CONFLICT, cause);
      }
      throw new IllegalStateException("a change of the topology failed", e);
    } catch (TimeoutException e) {
      throw new ApiError(
          HttpStatus.GATEWAY_TIMEOUT,
          "Outcome unknown: the change was not confirmed within %s s, but may still take effect."
              .formatted(TIMEOUT_SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiError(HttpStatus.SERVICE_UNAVAILABLE, "This node is ending.");
    }
  }

  /** Does not capitalize the reason, since it may begin with the name of a node. */
  private static ApiError refusal(HttpStatus status, Throwable reason) {
    return new ApiError(status, "Refused: " + reason.getMessage() + ".");
  }
}
