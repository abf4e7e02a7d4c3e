package dev.starling.server.http.endpoint;

import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Value;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.json.JsonValueWriter;
import dev.starling.swarm.internal.host.Mirroring;
import java.util.EnumSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/**
 * Returns the whole overlay or one page, ordered by id. Streams an immutable snapshot, since it may
 * be large.
 */
record OverlayEndpoint(NodeHandle node) implements Endpoint {
  static final String PATH = "/api/v1/overlay";

  @Override
  public String path() {
    return PATH;
  }

  @Override
  public List<String> parameters() {
    return Stream.concat(Stream.of(Latest.PARAMETER), Paging.PARAMETERS.stream()).toList();
  }

  @Override
  public void handle(Exchange exchange) {
    Latest.await(exchange, node.swarm());
    Sorted all =
        Paging.isWanted(exchange) ? page(exchange) : Sorted.of(node.swarm().overlay().snapshot());
    exchange.contentType(JSON);
    try (JsonGenerator out = JsonValueWriter.generator(exchange.output())) {
      out.writeStartObject();
      out.writeName("entities");
      writeById(out, all.entities);
      out.writeName("waypoints");
      out.writeStartArray();
      all.waypoints.forEach((id, waypoint) -> JsonValueWriter.writeWithId(id, waypoint, out));
      out.writeEndArray();
      out.writeName("annotations");
      writeById(out, all.annotations);
      out.writeEndObject();
    }
  }

  private Sorted page(Exchange exchange) {
    Paging paging = Paging.of(exchange);
    Supplier<Listing> read =
        () ->
            Listing.ofKinds(
                node.swarm(), paging, EnumSet.range(Listing.Kind.ENTITY, Listing.Kind.ANNOTATION));
    // With a prefix, a client may be testing whether an entry exists.
    Listing listing = paging.prefix().isEmpty() ? Mirroring.read(read) : read.get();
    Listing.Position next = listing.next();
    paging.link(exchange, next == null ? null : next.text(), Latest.PARAMETER);
    Sorted page = Sorted.of(OverlaySnapshot.EMPTY);
    for (Listing.Item item : listing.items()) {
      page.of(OverlayKind.valueOf(item.kind().name()))
          .put(item.key(), (Value.Dictionary) item.value());
    }
    return page;
  }

  /** The overlay by kind and id. */
  private record Sorted(
      SortedMap<String, Value.Dictionary> entities,
      SortedMap<String, Value.Dictionary> waypoints,
      SortedMap<String, Value.Dictionary> annotations) {
    static Sorted of(OverlaySnapshot snapshot) {
      Sorted all = new Sorted(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
      snapshot.forEach((key, value) -> all.of(key.kind()).put(key.id(), value));
      return all;
    }

    private SortedMap<String, Value.Dictionary> of(OverlayKind kind) {
      return switch (kind) {
        case ENTITY -> entities;
        case WAYPOINT -> waypoints;
        case ANNOTATION -> annotations;
      };
    }
  }

  private static void writeById(JsonGenerator out, SortedMap<String, Value.Dictionary> values) {
    out.writeStartObject();
    values.forEach((id, value) -> {
      out.writeName(id);
      JsonValueWriter.write(value, out);
    });
    out.writeEndObject();
  }
}
