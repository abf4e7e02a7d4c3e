package dev.starling.server.http.endpoint;

import dev.starling.core.api.OutboxException;
import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Value;
import dev.starling.core.problem.ProblemCause;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.json.JsonValueReader;
import dev.starling.swarm.Outbox;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.host.OutboxListing;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Stores, lists and cancels the messages of the outbox. */
record OutboxEndpoint(NodeHandle node) {
  static final String PATH = "/api/v1/outbox";
  private static final JsonValueReader READER = JsonValueReader.ofMessages();

  /** Shorter than the time that commands wait for an answer. */
  private static final int DISK_TIMEOUT_SECONDS = 8;

  List<Endpoint> all() {
    return List.of(
        new Route(HttpMethod.POST, PATH, List.of(MessageFields.LIFETIME), this::send),
        new Route(HttpMethod.GET, PATH, OutboxReading.LIST_PARAMETERS, this::list),
        new Route(HttpMethod.GET, PATH + "/{id}", List.of(OutboxReading.BODY_BYTES), this::show),
        new Route(HttpMethod.DELETE, PATH + "/{id}", List.of(), this::cancel));
  }

  private void send(Exchange exchange) throws InterruptedException {
    Value.Dictionary fields =
        WriteRequests.fields(exchange, READER, "to", "body", MessageFields.LIFETIME);
    String to = WriteRequests.text(fields, "to");
    Value body = MessageFields.body(fields.entries());
    Duration lifetime = MessageFields.lifetime(exchange, fields.entries());
    if (lifetime == null) {
      throw MessageFields.unusableLifetime();
    }
    String key = exchange.header("Idempotency-Key");
    Swarm swarm = node.swarm(); // It may be leaving by the time that the message is stored.
    OutboxListing listing = listing();
    SentMessages sent = node.sent();
    OutboxMessage earlier = key == null ? null : listing.withKey(key).orElse(null);
    String id = await(WriteRequests.checked(() -> store(to, body, lifetime, key)));
    sent.addStored(id, key, body);
    Map<String, Object> answer = new LinkedHashMap<>(Map.of("id", id));
    if (earlier != null && earlier.id().equals(id)) {
      answer.put("earlier", OutboxReading.fields(listing, earlier));
      warnIfEnded(exchange, earlier.state());
    }
    for (Problem problem : swarm.problems()) {
      if (problem.code().equals(ProblemCause.OUTBOX_NAME.code()) && problem.about().equals(to)) {
        exchange.warn("Check the receiver: " + problem.text().replaceAll("[^ -~]", "?") + ".");
      }
    }
    exchange.status(HttpStatus.CREATED).header("Location", PATH + "/" + id).json(answer);
  }

  private static void warnIfEnded(Exchange exchange, State state) {
    if (state != State.PENDING && state != State.DELIVERED) {
      exchange.warn(
          "Nothing is sent: the message with this key has ended as "
              + JsonNames.of(state)
              + ". To send it again, use a new key.");
    }
  }

  private CompletionStage<String> store(
      String to, Value body, Duration lifetime, @Nullable String key) {
    return key == null ? outbox().send(to, body, lifetime) : outbox().send(to, body, lifetime, key);
  }

  private void list(Exchange exchange) {
    new OutboxReading(exchange, listing()).list();
  }

  private void show(Exchange exchange) {
    new OutboxReading(exchange, listing())
        .show(outbox().outcome(Route.id(exchange)).orElseThrow(OutboxEndpoint::unknown));
  }

  private void cancel(Exchange exchange) throws InterruptedException {
    exchange.json(
        OutboxReading.fields(
            listing(),
            await(outbox().cancel(Route.id(exchange))).orElseThrow(OutboxEndpoint::unknown)));
  }

  private OutboxListing listing() {
    return HostedNode.of(node.swarm()).outboxListing();
  }

  private Outbox outbox() {
    return node.swarm().outbox();
  }

  private static ApiError unknown() {
    return new ApiError(
        HttpStatus.NOT_FOUND,
        "The outbox of this node has no such message, or no longer remembers it.");
  }

  private static <T> T await(CompletionStage<T> stored) throws InterruptedException {
    try {
      return stored.toCompletableFuture().get(DISK_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof OutboxException refused) {
        throw new ApiError(status(refused.reason()), WriteRequests.sentence(refused));
      }
      throw WriteRequests.refusal(e.getCause());
    } catch (TimeoutException e) {
      throw new ApiError(
          HttpStatus.GATEWAY_TIMEOUT,
          "Outcome unknown: the disk has not answered within %s s, but may still store this change."
              .formatted(DISK_TIMEOUT_SECONDS));
    }
  }

  private static HttpStatus status(OutboxException.Reason reason) {
    return switch (reason) {
      case UNCERTAIN -> HttpStatus.GATEWAY_TIMEOUT;
      case NO_DIRECTORY -> HttpStatus.CONFLICT;
      case FULL, DISK -> HttpStatus.INSUFFICIENT_STORAGE;
      case TOO_LARGE -> HttpStatus.CONTENT_TOO_LARGE;
      case BAD_VALUE -> HttpStatus.UNPROCESSABLE_CONTENT;
      case NOT_ALLOWED -> HttpStatus.FORBIDDEN;
      case CLOSED -> HttpStatus.SERVICE_UNAVAILABLE;
    };
  }
}
