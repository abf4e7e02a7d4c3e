package dev.starling.server.http.endpoint;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.SharedKey;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.json.PathId;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.Swarm;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Changes the overlay. Responds when the nodes that the request names have the change. */
record OverlayWriteEndpoint(HttpMethod method, String path, NodeHandle node, Action action)
    implements Endpoint {
  private static final String ID = "/{id}";
  private static final String ENTITIES = OverlayEndpoint.PATH + "/entities";
  private static final String WAYPOINTS = OverlayEndpoint.PATH + "/waypoints";
  private static final String ANNOTATIONS = OverlayEndpoint.PATH + "/annotations";

  /** Performs the change and sets the response. */
  private interface Action {
    void run(Exchange exchange, Swarm swarm);
  }

  /** Returns all endpoints that change the overlay. */
  static List<Endpoint> all(NodeHandle node) {
    return List.of(
        new OverlayWriteEndpoint(
            HttpMethod.PUT, ENTITIES + ID, node, OverlayWriteEndpoint::putEntity),
        new OverlayWriteEndpoint(
            HttpMethod.DELETE,
            ENTITIES + ID,
            node,
            (exchange, swarm) -> remove(exchange, swarm.overlay(), OverlayKind.ENTITY)),
        new OverlayWriteEndpoint(
            HttpMethod.POST, WAYPOINTS, node, OverlayWriteEndpoint::addWaypoint),
        new OverlayWriteEndpoint(
            HttpMethod.DELETE,
            WAYPOINTS + ID,
            node,
            (exchange, swarm) -> remove(exchange, swarm.overlay(), OverlayKind.WAYPOINT)),
        new OverlayWriteEndpoint(
            HttpMethod.PUT, ANNOTATIONS + ID, node, OverlayWriteEndpoint::putAnnotation),
        new OverlayWriteEndpoint(
            HttpMethod.DELETE,
            ANNOTATIONS + ID,
            node,
            (exchange, swarm) -> remove(exchange, swarm.overlay(), OverlayKind.ANNOTATION)));
  }

  @Override
  public List<String> parameters() {
    return method == HttpMethod.DELETE
        ? WriteAck.PARAMETERS
        : Stream.concat(WriteAck.PARAMETERS.stream(), Stream.of(KeepLocal.PARAMETER)).toList();
  }

  @Override
  public void handle(Exchange exchange) {
    action.run(exchange, node.swarm());
  }

  /** Returns the id at the end of the request's path. */
  private static String id(Exchange exchange) {
    String path = exchange.path();
    try {
      return PathId.decode(path.substring(path.lastIndexOf('/') + 1));
    } catch (IllegalArgumentException e) {
      throw new ApiError(HttpStatus.UNPROCESSABLE_CONTENT, String.valueOf(e.getMessage()));
    }
  }

  private static void putEntity(Exchange exchange, Swarm swarm) {
    Overlay overlay = swarm.overlay();
    String id = id(exchange);
    Value.Dictionary value = WriteRequests.body(exchange);
    KeepLocal keep = KeepLocal.of(exchange, swarm);
    if (keep != null) {
      keep.write(new OverlayKey(OverlayKind.ENTITY, id), value);
    } else {
      WriteAck.of(exchange).write(overlay, overlay::withAck, it -> it.updateEntity(id, value));
    }
    exchange.status(HttpStatus.NO_CONTENT);
  }

  private static void putAnnotation(Exchange exchange, Swarm swarm) {
    Overlay overlay = swarm.overlay();
    String id = id(exchange);
    Value.Dictionary value = WriteRequests.body(exchange);
    KeepLocal keep = KeepLocal.of(exchange, swarm);
    if (keep != null) {
      OverlayKey key = new OverlayKey(OverlayKind.ANNOTATION, id);
      if (SharedKey.isShared(key)) {
        throw WriteRequests.refusal(SharedKey.reservedId());
      }
      keep.write(key, value);
    } else {
      WriteAck.of(exchange).write(overlay, overlay::withAck, it -> it.addAnnotation(id, value));
    }
    exchange.status(HttpStatus.NO_CONTENT);
  }

  private static void addWaypoint(Exchange exchange, Swarm swarm) {
    Overlay overlay = swarm.overlay();
    Value.Dictionary value = WriteRequests.body(exchange);
    KeepLocal keep = KeepLocal.of(exchange, swarm);
    String id;
    if (keep != null) {
      id = WriteRequests.text(value, "id");
      keep.write(new OverlayKey(OverlayKind.WAYPOINT, id), value);
    } else {
      id = WriteAck.of(exchange).write(overlay, overlay::withAck, it -> it.addWaypoint(value));
    }
    exchange
        .status(HttpStatus.CREATED)
        .header("Location", WAYPOINTS + "/" + PathId.encode(id))
        .json(Map.of("id", id));
  }

  private static void remove(Exchange exchange, Overlay overlay, OverlayKind kind) {
    String id = id(exchange);
    WriteRequests.check(() -> OverlayLimits.checkId(id));
    boolean removed =
        WriteAck.of(exchange)
            .write(
                overlay,
                overlay::withAck,
                it ->
                    switch (kind) {
                      case ENTITY -> it.removeEntity(id);
                      case WAYPOINT -> it.removeWaypoint(id);
                      case ANNOTATION -> it.removeAnnotation(id);
                    });
    if (!removed) {
      throw new ApiError(
          HttpStatus.NOT_FOUND,
          "There is no %s \"%s\"; GET %s lists the overlay."
              .formatted(JsonNames.of(kind), id, OverlayEndpoint.PATH));
    }
    exchange.status(HttpStatus.NO_CONTENT);
  }
}
