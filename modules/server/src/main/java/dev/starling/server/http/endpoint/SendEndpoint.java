package dev.starling.server.http.endpoint;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.erldist.input.TypedValues;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.json.JsonValueReader;
import dev.starling.swarm.Dispatch;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.host.WatchedSending;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Sends a message. Responds with the immediate outcome, or waits for the final one. */
record SendEndpoint(NodeHandle node) implements Endpoint {
  private static final JsonValueReader READER = JsonValueReader.ofMessages();

  @Override
  public HttpMethod method() {
    return HttpMethod.POST;
  }

  @Override
  public String path() {
    return MessagesEndpoint.PATH;
  }

  @Override
  public List<String> parameters() {
    return List.of(LongWait.PARAMETER, MessageFields.LIFETIME);
  }

  @Override
  public void handle(Exchange exchange) throws InterruptedException {
    Map<Value, Value> body =
        WriteRequests.fields(exchange, READER, "to", "priority", "body", MessageFields.LIFETIME)
            .entries();
    String to = text(body, "to");
    Priority priority = priority(text(body, "priority"));
    Value content = MessageFields.body(body);
    Duration lifetime = MessageFields.lifetime(exchange, body, priority);
    LongWait wait = LongWait.of(exchange);
    WatchedSending comms = (WatchedSending) node.swarm().comms();
    SentMessages sent = node.sent(); // The node may be leaving by the time of the outcome.
    CompletableFuture<SendOutcome> last = new CompletableFuture<>();
    Dispatch dispatch =
        WriteRequests.checked(() -> comms.send(to, content, priority, lifetime, last::complete));
    SendOutcome outcome = WriteRequests.await(dispatch.outcome());
    SendOutcome.Reason reason = outcome.reason();
    if (reason == SendOutcome.Reason.NOT_ALLOWED && HostedNode.of(node.swarm()).isRestricted()) {
      throw new ApiError(
          HttpStatus.FORBIDDEN,
          "This restricted leaf may not send to \"%s\"; that needs a grant to: in the rights of its bases, and a receiver that is no leaf."
              .formatted(to));
    }
    if (outcome.kind() == SendOutcome.Kind.REJECTED && reason != null) {
      refuse(to, reason);
    }
    exchange.header("Starling-Message-Id", sent.add(to, priority, content, outcome, last));
    if (!wait.length().isZero() && !outcome.isLast(priority)) {
      outcome = awaitLast(dispatch, wait);
    }
    Map<String, @Nullable String> answer = new LinkedHashMap<>();
    answer.put("outcome", JsonNames.of(outcome.kind()));
    answer.put("reason", JsonNames.ofNullable(outcome.reason()));
    exchange.json(answer);
  }

  /** Returns the final outcome; "queued", as for topics, if there is none in time. */
  private static SendOutcome awaitLast(Dispatch dispatch, LongWait wait)
      throws InterruptedException {
    CompletableFuture<SendOutcome> last = dispatch.completion().toCompletableFuture().copy();
    try {
      return wait.completes(last) ? last.get() : SendOutcome.QUEUED;
    } catch (ExecutionException e) {
      throw new ApiError(
          HttpStatus.GATEWAY_TIMEOUT,
          "Outcome unknown: this node is ending, and the message may have arrived.");
    }
  }

  /**
   * Reports mistakes of the client as HTTP errors. Others, such as a full queue, are regular
   * outcomes.
   */
  private static void refuse(String to, SendOutcome.Reason reason) {
    switch (reason) {
      case UNKNOWN_NODE ->
          throw new ApiError(
              HttpStatus.NOT_FOUND,
              "There is no node \"%s\"; GET /api/v1/nodes lists all known nodes.".formatted(to));
      case TOO_LARGE ->
          throw new ApiError(
              HttpStatus.CONTENT_TOO_LARGE,
              "A message has at most 1 MiB in Erlang's external format, nested 32 deep.");
      case BAD_VALUE ->
          throw new ApiError(
              HttpStatus.UNPROCESSABLE_CONTENT,
              "The body contains text that is not valid Unicode.");
      case CLOSED ->
          throw new ApiError(HttpStatus.SERVICE_UNAVAILABLE, "This node is leaving its swarm.");
      default -> {}
    }
  }

  private static String text(Map<Value, Value> body, String key) {
    if (body.get(Value.of(key)) instanceof Value.Text text) {
      return text.value();
    }
    throw new ApiError(
        HttpStatus.UNPROCESSABLE_CONTENT,
        "\"%s\" is not a string; expected {\"to\": NODE, \"priority\": %s, \"body\": …}."
            .formatted(key, priorities()));
  }

  private static Priority priority(String word) {
    return TypedValues.constant(Priority.class, word)
        .orElseThrow(() ->
            new ApiError(
                HttpStatus.UNPROCESSABLE_CONTENT,
                "\"%s\" is not a priority; accepted: %s.".formatted(word, priorities())));
  }

  private static String priorities() {
    return String.join(
        ", ", Arrays.stream(Priority.values()).map(JsonNames::of).toArray(String[]::new));
  }
}
