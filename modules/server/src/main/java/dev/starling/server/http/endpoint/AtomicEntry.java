package dev.starling.server.http.endpoint;

import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.Value;
import dev.starling.core.value.ValueMemory;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.internal.host.AtomicMap;
import dev.starling.swarm.internal.host.Verdict;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes the atomic call of a request for an entry of a map. No thread waits for it, and the client
 * holds nothing, so its crash blocks nobody. Each method passes the confirmed value that the call
 * has found to {@code answer}, which must not block.
 *
 * <p><b>Invariant: every error but 504 means that nothing was written.</b>
 */
record AtomicEntry(Exchange exchange, SharedMap<String, Value> map, String key) {
  static final String NOTHING_WRITTEN = " Nothing was written.";

  static final Duration WAIT = Duration.ofSeconds(30);

  /** What the last run of a rule has seen, and why it has written nothing. */
  private record Outcome(Optional<Value> found, @Nullable String objection) {}

  void read(Consumer<Optional<Value>> answer) {
    call(0, old -> Verdict.keep(new Outcome(old, null)), answer);
  }

  /** Without a condition it is a put, and no update, so the entry's time to live is not kept. */
  void put(Conditions conditions, Value value, Consumer<Optional<Value>> answer) {
    boolean isPermanent =
        !exchange.isConditional() && exchange.queryParam(SharedEndpoint.TTL) == null;
    long ttlMillis = isPermanent ? 0 : Verdict.USUAL_TTL;
    call(
        ValueMemory.bytes(value),
        old -> {
          Outcome outcome = new Outcome(old, conditions.objection(old.orElse(null)));
          return outcome.objection == null
              ? Verdict.put(value, ttlMillis, outcome)
              : Verdict.keep(outcome);
        },
        answer);
  }

  /** The conditions do not apply to an absent entry (RFC 9110, section 13.2.1). */
  void remove(Conditions conditions, Consumer<Optional<Value>> answer) {
    call(
        0,
        old -> {
          Outcome outcome = new Outcome(old, old.map(conditions::objection).orElse(null));
          return outcome.objection == null ? Verdict.remove(outcome) : Verdict.keep(outcome);
        },
        answer);
  }

  private void call(
      long valueBytes,
      Function<Optional<Value>, Verdict<Value, Outcome>> rule,
      Consumer<Optional<Value>> answer) {
    CompletableFuture<Outcome> call =
        WriteRequests.checked(() -> AtomicMap.of(map).decideAsync(key, WAIT, valueBytes, rule));
    exchange.answerAfter(call, () -> answer.accept(found(call)));
  }

  private static Optional<Value> found(CompletableFuture<Outcome> ended) {
    Outcome outcome = resultOf(ended);
    if (outcome.objection != null) {
      throw new ApiError(HttpStatus.PRECONDITION_FAILED, outcome.objection + NOTHING_WRITTEN);
    }
    return outcome.found;
  }

  /**
   * Returns the result of an atomic call that has ended.
   *
   * @throws ApiError if it has failed
   */
  static <T> T resultOf(CompletableFuture<T> ended) {
    try {
      return ended.join();
    } catch (CompletionException e) {
      throw refusal(e.getCause());
    }
  }

  static RuntimeException refusal(@Nullable Throwable cause) {
    if (cause instanceof OutcomeUnknownException why) {
      return new ApiError(
          HttpStatus.GATEWAY_TIMEOUT,
          WriteAck.unknownOutcome(why.getMessage())
              + " If you read the entry and make your change again, it may count twice.");
    } else if (cause instanceof LockException refused) {
      return LocksEndpoint.refusal(refused, NOTHING_WRITTEN);
    }
    return WriteRequests.refusal(cause);
  }
}
