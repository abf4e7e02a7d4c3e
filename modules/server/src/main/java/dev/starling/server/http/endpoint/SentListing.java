package dev.starling.server.http.endpoint;

import static dev.starling.server.http.endpoint.OutboxReading.BLOCKED;
import static dev.starling.server.http.endpoint.OutboxReading.BODY_BYTES;
import static dev.starling.server.http.endpoint.OutboxReading.MAX_BODY_BYTES;
import static dev.starling.server.http.endpoint.OutboxReading.OUTCOME;
import static dev.starling.server.http.endpoint.OutboxReading.TO;

import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.Value;
import dev.starling.server.http.endpoint.SentRow.Place;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.Query;
import dev.starling.server.json.JsonValueWriter;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.host.OutboxListing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers one request for a page of the sent messages, newest first: all of the outbox, and the
 * latest others of HTTP clients.
 *
 * <p>The outbox orders outcomes by their end, so each request passes over all its records, which
 * are in memory. Only the newest candidates are kept, and only their bodies are read and searched.
 */
final class SentListing {
  /** A search ends its page after so many candidates. */
  private static final int MAX_SEARCHED = 5_000;

  private final Exchange exchange;
  private final NodeHandle node;
  private final OutboxListing outbox;
  private final OutboxReading reading;
  private final Paging paging;
  private final int bodyBytes;

  /** The message whose whole key or id is searched for. It is then the only result. */
  private final @Nullable OutboxMessage named;

  static Endpoint endpoint(NodeHandle node) {
    return new Route(
        HttpMethod.GET,
        MessagesEndpoint.PATH + "/sent",
        List.of(OUTCOME, TO, BLOCKED, BODY_BYTES, "limit", "after", "prefix", "search"),
        exchange -> new SentListing(exchange, node).answer());
  }

  private SentListing(Exchange exchange, NodeHandle node) {
    this.exchange = exchange;
    this.node = node;
    this.outbox = HostedNode.of(node.swarm()).outboxListing();
    this.reading = new OutboxReading(exchange, outbox);
    this.paging = Paging.of(exchange);
    this.bodyBytes = reading.bodyBytes();
    String search = new Query(exchange).text("search");
    this.named =
        search.isEmpty()
            ? null
            : outbox.withKey(search).or(() -> node.swarm().outbox().outcome(search)).orElse(null);
  }

  private void answer() {
    int wanted = paging.search().isEmpty() ? paging.limit() : MAX_SEARCHED;
    List<SentRow> candidates = newest(wanted + 1);
    List<SentRow> part = withinBudget(candidates.subList(0, Math.min(wanted, candidates.size())));
    Map<String, Value> read =
        reading.read(
            part.stream()
                .filter(row -> row.hasBodyOnlyOnDisk() && needsBody(row))
                .map(SentRow::id)
                .toList());
    List<Map<String, Object>> page = new ArrayList<>();
    int examined = 0;
    while (examined < part.size() && page.size() < paging.limit()) {
      SentRow row = part.get(examined++);
      Value body = row.body() == null ? read.get(row.id()) : row.body();
      if (matchesWithoutBody(row) || (body != null && matches(body))) {
        Map<String, Object> fields = row.fields(outbox);
        if (body != null && showsBody(row)) {
          fields.put("body", body);
        }
        page.add(fields);
      }
    }
    String next = examined < candidates.size() ? part.get(examined - 1).place().text() : null;
    paging.link(exchange, next, OUTCOME, TO, BLOCKED, BODY_BYTES);
    exchange.header("Cache-Control", "no-store").json(page);
  }

  /** Returns the first messages behind the previous page that match, or whose body may. */
  private List<SentRow> newest(int count) {
    Predicate<SentRow> isSelected = selection();
    NavigableMap<Place, SentRow> newest = new TreeMap<>(Place.NEWEST_FIRST);
    all()
        .filter(isSelected)
        .filter(row -> matchesWithoutBody(row) || hasBodyToSearch(row))
        .forEach(row -> {
          newest.put(row.place(), row);
          if (newest.size() > count) {
            newest.pollLastEntry();
          }
        });
    return List.copyOf(newest.values());
  }

  private Stream<SentRow> all() {
    Map<String, SentMessages.Stored> kept = node.sent().storedById();
    if (named != null) {
      return Stream.of(SentRow.of(named, kept.get(named.id())));
    }
    Optional<SentMessages.Plain> withId =
        node.sent().plain().filter(each -> each.id().equals(paging.search())).findAny();
    if (withId.isPresent()) {
      return withId.stream().map(SentRow::of);
    }
    return Stream.concat(
        outbox.all().map(each -> SentRow.of(each, kept.get(each.id()))),
        node.sent().plain().map(SentRow::of));
  }

  private Predicate<SentRow> selection() {
    Query query = new Query(exchange);
    SentRow.Outcome outcome = query.choice(OUTCOME, SentRow.Outcome.class);
    String to = exchange.queryParam(TO);
    boolean onlyBlocked = query.flag(BLOCKED);
    Place after = paging.after() == null ? null : Place.parse(paging.after());
    return row ->
        (after == null || Place.NEWEST_FIRST.compare(after, row.place()) < 0)
            && row.id().startsWith(paging.prefix())
            && (outcome == null || row.outcome() == outcome)
            && (to == null || row.to().equals(to))
            && (!onlyBlocked || (row.stored() != null && outbox.whyBlocked(row.stored()) != null));
  }

  /** Returns the first rows, until the bodies that they need have the size of the largest one. */
  private List<SentRow> withinBudget(List<SentRow> rows) {
    int count = 0;
    for (long bytes = 0; count < rows.size() && bytes < MAX_BODY_BYTES; count++) {
      bytes += needsBody(rows.get(count)) ? rows.get(count).bytes() : 0;
    }
    return rows.subList(0, count);
  }

  private boolean needsBody(SentRow row) {
    return !matchesWithoutBody(row) || (hasBody(row) && showsBody(row));
  }

  private boolean showsBody(SentRow row) {
    return bodyBytes > 0 && row.bytes() <= bodyBytes;
  }

  private static boolean hasBody(SentRow row) {
    return row.body() != null || row.hasBodyOnlyOnDisk();
  }

  /** A search would let the token for reading guess a body. */
  private boolean hasBodyToSearch(SentRow row) {
    return exchange.mayChange() && hasBody(row);
  }

  private boolean matchesWithoutBody(SentRow row) {
    return paging.search().isEmpty()
        || named != null
        || paging.matches(row.id())
        || paging.matches(row.to())
        || (row.key() != null && paging.matches(row.key()));
  }

  private boolean matches(Value body) {
    return paging.matches(JsonValueWriter.write(body));
  }
}
