package dev.starling.server.http.endpoint;

import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.Query;
import dev.starling.server.json.Json;
import dev.starling.server.json.JsonValueWriter;
import dev.starling.server.json.OwnerJson;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.AtomicMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Responds with the names or the entries of collections: with one page, or with all of them. */
final class CollectionLists {
  /** The parameter that puts each value of a map into an object, together with its owner. */
  static final String OWNERS = "owners";

  private record Owned(Value value, Optional<OwnerJson> owner) {}

  private CollectionLists() {}

  /** Responds with an array of the names of maps or sets. */
  static void names(Exchange exchange, Swarm swarm, SharedKind kind) {
    Latest.await(exchange, swarm);
    if (!Paging.isWanted(exchange)) {
      exchange.json(swarm.names(kind));
      return;
    }
    Paging paging = Paging.of(exchange);
    PageQuery query =
        PageQuery.first(paging.search().isEmpty() ? paging.limit() : PageQuery.MAX_LIMIT)
            .startingWith(paging.prefix());
    Page<String> page =
        swarm.names(kind, paging.after() == null ? query : query.after(paging.after()));
    List<String> names = page.items().stream().filter(paging::matches).toList();
    if (names.size() > paging.limit()) {
      names = names.subList(0, paging.limit());
      paging.link(exchange, names.get(names.size() - 1), Latest.PARAMETER);
    } else {
      paging.link(exchange, page.next().flatMap(PageQuery::after).orElse(null), Latest.PARAMETER);
    }
    exchange.json(names);
  }

  /**
   * Responds with the elements of a set as an array, or with a map or all counters as an object.
   */
  static void entries(Exchange exchange, Swarm swarm, Listing.Kind kind, String name) {
    Paging paging = Paging.isWanted(exchange) ? Paging.of(exchange) : null;
    boolean owners = kind == Listing.Kind.MAP && new Query(exchange).flag(OWNERS);
    Latest.await(exchange, swarm);
    Stream<Listing.Item> items;
    if (paging == null) {
      items = all(swarm, kind, name);
    } else {
      Listing page = Listing.ofCollection(swarm, paging, kind, name);
      String[] kept =
          owners ? new String[] {Latest.PARAMETER, OWNERS} : new String[] {Latest.PARAMETER};
      paging.link(exchange, nextKey(page), kept);
      items = page.items().stream();
    }
    try (JsonGenerator out =
        JsonValueWriter.generator(exchange.contentType(Endpoint.JSON).output())) {
      if (kind == Listing.Kind.SET) {
        out.writeStartArray();
        items.forEach(item -> out.writeString(item.key()));
        out.writeEndArray();
      } else {
        out.writeStartObject();
        items.forEach(item -> write(item, owners, out));
        out.writeEndObject();
      }
    }
  }

  /** A map or set is listed at one instant, however slowly the client reads. */
  private static Stream<Listing.Item> all(Swarm swarm, Listing.Kind kind, String name) {
    return switch (kind) {
      case MAP ->
          AtomicMap.of(swarm.map(name, String.class, Value.class))
              .entries()
              .map(it ->
                  new Listing.Item(
                      kind, name, it.getKey(), it.getValue().value(), it.getValue().owner()));
      case SET ->
          swarm.set(name, String.class).asSet().stream()
              .map(element -> new Listing.Item(kind, name, element, Value.TRUE));
      default ->
          Stream.iterate(
                  Listing.ofCollection(swarm, Paging.part(null), kind, name),
                  Objects::nonNull,
                  page ->
                      nextKey(page) == null
                          ? null
                          : Listing.ofCollection(swarm, Paging.part(nextKey(page)), kind, name))
              .flatMap(page -> page.items().stream());
    };
  }

  private static @Nullable String nextKey(Listing page) {
    Listing.Position next = page.next();
    return next == null ? null : next.key();
  }

  private static void write(Listing.Item item, boolean owners, JsonGenerator out) {
    out.writeName(item.key());
    if (owners) {
      out.writeRawValue(Json.text(new Owned(item.value(), OwnerJson.of(item.owner()))));
    } else {
      JsonValueWriter.write(item.value(), out);
    }
  }
}
