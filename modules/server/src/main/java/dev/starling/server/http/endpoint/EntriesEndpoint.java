package dev.starling.server.http.endpoint;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.crdt.HybridClock;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.Query;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.json.OwnerJson;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.host.Mirroring;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Returns one page of all shared data, or of one kind. */
record EntriesEndpoint(NodeHandle node) implements Endpoint {

  @Override
  public String path() {
    return "/api/v1/entries";
  }

  @Override
  public List<String> parameters() {
    return Stream.concat(Stream.of("kind", Latest.PARAMETER), Paging.PARAMETERS.stream()).toList();
  }

  @Override
  public void handle(Exchange exchange) {
    Latest.await(exchange, node.swarm());
    exchange.json(Mirroring.read(() -> list(exchange)));
  }

  private Entries list(Exchange exchange) {
    Swarm swarm = node.swarm();
    Paging paging = Paging.of(exchange);
    Listing.Kind kind = new Query(exchange).choice("kind", Listing.Kind.class);
    Listing page =
        Listing.ofKinds(
            swarm, paging, kind == null ? EnumSet.allOf(Listing.Kind.class) : EnumSet.of(kind));
    Listing.Position position = page.next();
    String next = position == null ? null : position.text();
    paging.link(exchange, next, "kind", Latest.PARAMETER);
    Overlay overlay = swarm.overlay();
    OverlaySnapshot stored = overlay.snapshot();
    boolean hasEntities =
        page.items().stream().anyMatch(item -> item.kind() == Listing.Kind.ENTITY);
    long leadMillis = hasEntities ? HostedNode.of(swarm).stampLeadMillis() : 0;
    return new Entries(
        page.items().stream().map(item -> fields(item, stored, leadMillis)).toList(),
        next,
        new Counts(
            overlay.size(OverlayKind.ENTITY),
            overlay.size(OverlayKind.WAYPOINT),
            overlay.size(OverlayKind.ANNOTATION),
            overlay.snapshot().size()));
  }

  private record Entries(List<Map<String, Object>> entries, @Nullable String next, Counts counts) {}

  private record Counts(int entities, int waypoints, int annotations, int all) {}

  private static Map<String, Object> fields(
      Listing.Item item, OverlaySnapshot stored, long leadMillis) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("kind", JsonNames.of(item.kind()));
    if (item.kind().isNamed()) {
      fields.put("name", item.name());
      fields.put("key", item.key());
    } else {
      fields.put(item.kind() == Listing.Kind.COUNTER ? "name" : "id", item.key());
    }
    fields.put("value", item.value());
    fields.put("owner", OwnerJson.of(item.owner()));
    if (item.kind() == Listing.Kind.ENTITY) {
      var write = stored.store().write(new OverlayKey(OverlayKind.ENTITY, item.key()));
      if (write != null) {
        fields.put("writtenAt", HybridClock.millisOf(write.stamp()) - leadMillis);
      }
    }
    return fields;
  }
}
