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
import java.util.List;
import java.util.Optional;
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
    boolean isPage = Paging.isWanted(exchange);
    Paging paging = isPage ? Paging.of(exchange) : Paging.part(null);
    boolean owners = kind == Listing.Kind.MAP && new Query(exchange).flag(OWNERS);
    Latest.await(exchange, swarm);
    Listing page = Listing.ofCollection(swarm, paging, kind, name);
    if (isPage) {
      String[] kept =
          owners ? new String[] {Latest.PARAMETER, OWNERS} : new String[] {Latest.PARAMETER};
      paging.link(exchange, nextKey(page), kept);
    }
    boolean isArray = kind == Listing.Kind.SET;
    try (JsonGenerator out =
        JsonValueWriter.generator(exchange.contentType(Endpoint.JSON).output())) {
      write(page, owners, isArray ? out.writeStartArray() : out.writeStartObject());
      while (!isPage && nextKey(page) != null) {
        page = Listing.ofCollection(swarm, Paging.part(nextKey(page)), kind, name);
        write(page, owners, out);
      }
      if (isArray) {
        out.writeEndArray();
      } else {
        out.writeEndObject();
      }
    }
  }

  private static @Nullable String nextKey(Listing page) {
    Listing.Position next = page.next();
    return next == null ? null : next.key();
  }

  private static void write(Listing page, boolean owners, JsonGenerator out) {
    for (Listing.Item item : page.items()) {
      if (item.kind() == Listing.Kind.SET) {
        out.writeString(item.key());
      } else if (owners) {
        out.writeName(item.key())
            .writeRawValue(Json.text(new Owned(item.value(), OwnerJson.of(item.owner()))));
      } else {
        JsonValueWriter.write(item.value(), out.writeName(item.key()));
      }
    }
  }
}
