package dev.starling.server.http.endpoint;

import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Value;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.Query;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.json.Json;
import dev.starling.server.json.JsonValueWriter;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.internal.host.OutboxListing;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/** Answers one request for messages of the outbox. */
record OutboxReading(Exchange exchange, OutboxListing listing) {
  static final String BODY_BYTES = "bodyBytes";
  static final String OUTCOME = "outcome";
  static final String TO = "to";
  private static final String KEY = "key";
  static final String BLOCKED = "blocked";

  /** With any of these, the answer is one page. */
  private static final List<String> FILTERS = List.of(TO, KEY, BLOCKED, BODY_BYTES);

  static final List<String> LIST_PARAMETERS =
      Stream.of(List.of(OUTCOME), FILTERS, Paging.PARAMETERS).flatMap(List::stream).toList();

  /** A search ends its page after so many messages. */
  private static final int MAX_EXAMINED = 20_000;

  /** The largest body. A page ends once its bodies have this size. */
  static final int MAX_BODY_BYTES = 1_000_000;

  private static final int DISK_TIMEOUT_MILLIS = 2_000;

  private enum Truth {
    TRUE,
    FALSE
  }

  static Map<String, Object> fields(OutboxListing listing, OutboxMessage message) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", message.id());
    fields.put("to", message.to());
    fields.put("bytes", message.bytes());
    fields.put("acceptedAt", message.acceptedAtMillis());
    fields.put("lifetimeMs", message.lifetimeMillis());
    fields.put("outcome", JsonNames.of(message.state()));
    fields.put("mayHaveArrived", message.mayHaveArrived());
    String blocked = listing.whyBlocked(message);
    if (blocked != null) {
      fields.put(BLOCKED, blocked);
    }
    return fields;
  }

  void show(OutboxMessage message) {
    exchange.json(withBodies(List.of(message), bodyBytes()).get(0));
  }

  /** A limit without other parameters may exceed that of a page. */
  void list() {
    Query query = new Query(exchange);
    State state = query.choice(OUTCOME, State.PENDING);
    int limit = query.number("limit", Integer.MAX_VALUE, Integer.MAX_VALUE);
    boolean selects = LIST_PARAMETERS.stream().anyMatch(name -> !name.equals("limit") && has(name));
    if (FILTERS.stream().anyMatch(this::has)
        || (Paging.isWanted(exchange) && (selects || limit <= PageQuery.MAX_LIMIT))) {
      Paging paging = Paging.of(exchange);
      Stream<OutboxMessage> rest =
          has(KEY)
              ? listing
                  .withKey(query.text(KEY))
                  .filter(each -> !has(OUTCOME) || each.state() == state)
                  .stream()
              : WriteRequests.checked(() -> listing.list(state, paging.after()));
      writePage(paging, rest.iterator(), filter(paging));
    } else {
      write(listing.list(state, null).limit(limit).map(each -> fields(listing, each)));
    }
  }

  private boolean has(String parameter) {
    return exchange.queryParam(parameter) != null;
  }

  /** Only the hash of a key is stored, so a search finds it only as a whole. */
  private Predicate<OutboxMessage> filter(Paging paging) {
    Query query = new Query(exchange);
    String to = exchange.queryParam(TO);
    Truth blocked = query.choice(BLOCKED, Truth.class);
    String search = query.text("search");
    String idOfKey =
        search.isEmpty() ? "" : listing.withKey(search).map(OutboxMessage::id).orElse("");
    return each ->
        each.id().startsWith(paging.prefix())
            && (to == null || each.to().equals(to))
            && (blocked == null || (blocked == Truth.TRUE) == (listing.whyBlocked(each) != null))
            && (search.isEmpty()
                || each.id().equals(idOfKey)
                || paging.matches(each.id())
                || paging.matches(each.to()));
  }

  private void writePage(
      Paging paging, Iterator<OutboxMessage> rest, Predicate<OutboxMessage> filter) {
    int bodyBytes = bodyBytes();
    List<OutboxMessage> page = new ArrayList<>();
    String last = null;
    long bytes = 0;
    for (int i = 0;
        i < MAX_EXAMINED
            && page.size() < paging.limit()
            && bytes < MAX_BODY_BYTES
            && rest.hasNext();
        i++) {
      OutboxMessage message = rest.next();
      last = message.id();
      if (filter.test(message)) {
        page.add(message);
        bytes += showsBody(message, bodyBytes) ? message.bytes() : 0;
      }
    }
    paging.link(exchange, rest.hasNext() ? last : null, OUTCOME, TO, KEY, BLOCKED, BODY_BYTES);
    write(withBodies(page, bodyBytes).stream());
  }

  /** Returns the size up to which this client gets bodies. */
  int bodyBytes() {
    int wanted = new Query(exchange).number(BODY_BYTES, 0, MAX_BODY_BYTES, 0);
    return exchange.mayChange() ? wanted : 0;
  }

  private static boolean showsBody(OutboxMessage message, int bodyBytes) {
    return bodyBytes > 0 && message.state() == State.PENDING && message.bytes() <= bodyBytes;
  }

  private List<Map<String, Object>> withBodies(List<OutboxMessage> messages, int bodyBytes) {
    Map<String, Value> bodies =
        read(
            messages.stream()
                .filter(each -> showsBody(each, bodyBytes))
                .map(OutboxMessage::id)
                .toList());
    List<Map<String, Object>> all = new ArrayList<>();
    for (OutboxMessage message : messages) {
      Map<String, Object> fields = fields(listing, message);
      Value body = bodies.get(message.id());
      if (body != null) {
        fields.put("body", body);
      }
      all.add(fields);
    }
    return all;
  }

  /** The other fields are in memory, and are answered also if the disk hangs. */
  Map<String, Value> read(List<String> ids) {
    if (ids.isEmpty()) {
      return Map.of();
    }
    exchange.header("Cache-Control", "no-store");
    try {
      return listing.bodies(ids).get(DISK_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      exchange.warn("Bodies are left out, because the disk does not answer.");
    }
    return Map.of();
  }

  /** Streams the list, since it may be long. */
  private void write(Stream<Map<String, Object>> messages) {
    try (JsonGenerator out =
        JsonValueWriter.generator(exchange.contentType(Endpoint.JSON).output())) {
      out.writeStartArray();
      messages.forEach(fields -> out.writeRawValue(Json.text(fields)));
      out.writeEndArray();
    }
  }
}
