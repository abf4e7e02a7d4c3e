package dev.starling.server.http.endpoint;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.Query;
import dev.starling.server.internal.JsonNames;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** How many nodes must have the write of a request, and how long the request waits for them. */
record WriteAck(Exchange exchange, Ack ack, Duration timeout) {
  /** Tells the client that the parameter was understood. */
  private static final String HEADER = "Starling-Ack";

  private static final String TIMEOUT = "ackTimeoutMs";
  static final List<String> PARAMETERS = List.of("ack", TIMEOUT);

  private static final int DEFAULT_MILLIS = 10_000;

  /** Shorter than the time that commands wait for an answer. */
  private static final int MAX_MILLIS = 15_000;

  /** The node reports the deadline itself, with what was missing, unless it is stalled. */
  private static final Duration LEEWAY = Duration.ofMillis(500);

  /**
   * Reads the parameters.
   *
   * @throws ApiError if they are not usable
   */
  static WriteAck of(Exchange exchange) {
    Query query = new Query(exchange);
    Ack ack = query.choice("ack", Ack.LOCAL);
    if (ack == Ack.LOCAL && exchange.queryParam(TIMEOUT) != null) {
      throw Query.unusable(TIMEOUT, "only for ack=one, majority or all");
    }
    return new WriteAck(
        exchange, ack, Duration.ofMillis(query.number(TIMEOUT, MAX_MILLIS, DEFAULT_MILLIS)));
  }

  /**
   * Writes through a view that waits for other nodes, and returns the result.
   *
   * @param withAck creates that view of {@code target}
   * @throws ApiError if the write is refused, or its outcome is unknown
   */
  <S, T extends @Nullable Object> T write(
      S target, BiFunction<Ack, Duration, S> withAck, Function<S, CompletionStage<T>> write) {
    S view = view(target, withAck);
    CompletionStage<T> written = WriteRequests.checked(() -> write.apply(view));
    if (ack == Ack.LOCAL) {
      return WriteRequests.await(written);
    }
    try {
      T result =
          written.toCompletableFuture().get(timeout.plus(LEEWAY).toNanos(), TimeUnit.NANOSECONDS);
      confirm();
      return result;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof OutcomeUnknownException why
          ? unknown(why.getMessage())
          : WriteRequests.refusal(e.getCause());
    } catch (TimeoutException e) {
      throw unknown("this node has not confirmed the write within " + timeout.toMillis() + " ms");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unknown("this node is ending");
    }
  }

  /** Returns the view of {@code target} that waits as this request has asked. */
  <S> S view(S target, BiFunction<Ack, Duration, S> withAck) {
    return ack == Ack.LOCAL ? target : withAck.apply(ack, timeout);
  }

  /** Tells the client that the nodes for which it has asked have the write. */
  void confirm() {
    if (ack != Ack.LOCAL) {
      exchange.header(HEADER, JsonNames.of(ack));
    }
  }

  /** Returns the first sentence of a 504. Some causes have its words already. */
  static String unknownOutcome(@Nullable String why) {
    return "Outcome unknown: " + String.valueOf(why).replace("outcome unknown: ", "") + ".";
  }

  private static ApiError unknown(@Nullable String why) {
    return new ApiError(
        HttpStatus.GATEWAY_TIMEOUT,
        unknownOutcome(why)
            + " The write was not undone. Repeating it is harmless, unless it adds to a counter or"
            + " adds a waypoint without an id.");
  }
}
