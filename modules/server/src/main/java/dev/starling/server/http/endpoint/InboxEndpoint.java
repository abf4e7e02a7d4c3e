package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.Query;
import dev.starling.swarm.internal.host.ClientInbox;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Lets clients read received messages, and delete those that they have handled. */
record InboxEndpoint(NodeHandle node) {
  private static final String PATH = "/api/v1/inbox";
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_LIMIT = 1_000;

  List<Endpoint> all() {
    return List.of(
        new Route(HttpMethod.GET, PATH, List.of(LongWait.PARAMETER, "limit", "peek"), this::read),
        new Route(HttpMethod.DELETE, PATH + "/{id}", List.of(), this::delete));
  }

  private void read(Exchange exchange) throws InterruptedException, ExecutionException {
    int limit = new Query(exchange).number("limit", MAX_LIMIT, DEFAULT_LIMIT);
    ClientInbox inbox = node.inbox();
    boolean willAct =
        !new Query(exchange).flag("peek")
            && exchange.mayChange()
            && exchange.method().equals("GET");
    if (willAct) {
      inbox.noteClient();
    }
    List<ClientInbox.Entry> entries = List.of();
    if (LongWait.of(exchange).completes(inbox.filled())) {
      entries = willAct ? inbox.read(limit) : inbox.peek(limit);
    }
    exchange
        .header("Cache-Control", "no-store")
        .json(entries.stream().map(InboxEndpoint::fields).toList());
  }

  private static Map<String, @Nullable Object> fields(ClientInbox.Entry entry) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("id", entry.id());
    fields.putAll(MessagesEndpoint.fields(entry.message()));
    if (entry.wasRead()) {
      fields.put("redelivered", true);
    }
    Duration remaining = entry.remaining();
    if (remaining != null) {
      fields.put("remainingMs", remaining.toMillis());
    }
    return fields;
  }

  private void delete(Exchange exchange) {
    if (!node.inbox().delete(Route.id(exchange))) {
      throw new ApiError(
          HttpStatus.NOT_FOUND,
          "The inbox has no such message: it was deleted, has ended, or comes again with another id.");
    }
    exchange.status(HttpStatus.NO_CONTENT);
  }
}
