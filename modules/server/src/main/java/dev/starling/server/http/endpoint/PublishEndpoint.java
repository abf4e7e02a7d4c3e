package dev.starling.server.http.endpoint;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.Query;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.json.JsonValueReader;
import dev.starling.server.json.PathId;
import dev.starling.swarm.Receipt;
import dev.starling.swarm.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Publishes to a topic. Responds with the outcome for each subscribing node. */
record PublishEndpoint(NodeHandle node) implements Endpoint {
  static final String TOPICS = "/api/v1/topics";

  private static final JsonValueReader READER = JsonValueReader.ofMessages();
  private static final int DEFAULT_WAIT_MILLIS = 10_000;

  /** With the leeway, shorter than the time that commands wait for an answer. */
  private static final int MAX_WAIT_MILLIS = 14_000;

  /** The node ends the waiting itself, up to a second later, unless it is stalled. */
  private static final int LEEWAY_MILLIS = 1_500;

  private record Outcome(String node, String outcome, @Nullable String reason) {}

  @Override
  public HttpMethod method() {
    return HttpMethod.POST;
  }

  @Override
  public String path() {
    return TOPICS + "/{name}";
  }

  @Override
  public List<String> parameters() {
    return List.of("priority", "waitMs", MessageFields.LIFETIME);
  }

  /** Returns the topic that the path of a request names. */
  static Topic<Value> topic(NodeHandle node, Exchange exchange) {
    String name = exchange.path().substring(TOPICS.length() + 1);
    return WriteRequests.checked(() -> node.swarm().topic(PathId.decode(name), Value.class));
  }

  @Override
  public void handle(Exchange exchange) throws InterruptedException {
    Query query = new Query(exchange);
    Priority priority = query.choice("priority", Priority.HIGH);
    Duration wait = Duration.ofMillis(query.number("waitMs", MAX_WAIT_MILLIS, DEFAULT_WAIT_MILLIS));
    Value value = WriteRequests.value(exchange, READER);
    Duration lifetime = MessageFields.lifetime(exchange, Map.of(), priority);
    Topic<Value> named = topic(node, exchange);
    Topic<Value> topic = lifetime == null ? named : named.withLifetime(lifetime);
    List<Outcome> outcomes = new ArrayList<>();
    Receipt receipt = await(WriteRequests.checked(() -> topic.publish(value, priority, wait)));
    receipt
        .outcomes()
        .forEach((to, outcome) ->
            outcomes.add(
                new Outcome(
                    to, JsonNames.of(outcome.kind()), JsonNames.ofNullable(outcome.reason()))));
    Map<String, Object> answer = new LinkedHashMap<>();
    answer.put("outcomes", outcomes);
    if (!receipt.absent().isEmpty()) {
      answer.put("absent", receipt.absent());
    }
    exchange.json(answer);
  }

  private static Receipt await(CompletionStage<Receipt> receipt) throws InterruptedException {
    try {
      return receipt
          .toCompletableFuture()
          .get(MAX_WAIT_MILLIS + LEEWAY_MILLIS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw WriteRequests.refusal(e.getCause());
    } catch (TimeoutException e) {
      throw new ApiError(
          HttpStatus.GATEWAY_TIMEOUT,
          "Outcome unknown: this node is stalled, and may still publish the message.");
    }
  }
}
