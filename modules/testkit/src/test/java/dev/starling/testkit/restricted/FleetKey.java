package dev.starling.testkit.restricted;

import static java.time.Duration.ofMillis;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.testkit.VirtualNode;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A key of a {@link LossScenario}, which is written once. Its number is a marker in its id.
 *
 * @param folder the vehicle that may write it, {@link #COMMON} for all, or {@link #ROUTES} for none
 * @param ttlMillis 0 if it does not expire
 */
record FleetKey(int number, Kind kind, String folder, long madeMillis, long ttlMillis) {
  static final String COMMON = "common";
  static final String ROUTES = "routes";
  static final String GRANTS =
      Stream.of("maps/work/", "sets/work/", "entities/", "waypoints/")
          .map("write:%1$s{name}/* write:%1$scommon/* read:%1$sroutes/*"::formatted)
          .collect(Collectors.joining(" "));

  enum Kind {
    MAP,
    SET,
    ENTITY,
    WAYPOINT
  }

  /** Returns the ids of all kinds that a node shows. */
  static Set<String> shownBy(VirtualNode node) {
    Set<String> ids = new HashSet<>(node.map("work", String.class, String.class).asMap().keySet());
    ids.addAll(node.set("work", String.class).elements());
    ids.addAll(node.overlay().snapshot().entities().keySet());
    ids.addAll(node.overlay().snapshot().waypoints().keySet());
    return ids;
  }

  String id() {
    return folder + "/<k" + number + ">";
  }

  boolean isWritableBy(String truck) {
    return folder.equals(COMMON) || truck.startsWith(folder + "@");
  }

  boolean isReadableBy(String truck) {
    return folder.equals(ROUTES) || isWritableBy(truck);
  }

  CompletionStage<?> put(VirtualNode node) {
    var map = node.map("work", String.class, String.class);
    var set = node.set("work", String.class);
    Value.Dictionary value = Value.map(Map.of("n", Value.of(number)));
    return switch (kind) {
      case MAP -> ttlMillis == 0 ? map.put(id(), "x") : map.put(id(), "x", ofMillis(ttlMillis));
      case SET -> ttlMillis == 0 ? set.add(id()) : set.add(id(), ofMillis(ttlMillis));
      case ENTITY -> node.overlay().updateEntity(id(), value);
      case WAYPOINT -> node.overlay().raw().put(new OverlayKey(OverlayKind.WAYPOINT, id()), value);
    };
  }

  CompletionStage<?> remove(VirtualNode node) {
    return switch (kind) {
      case MAP -> node.map("work", String.class, String.class).remove(id());
      case SET -> node.set("work", String.class).remove(id());
      case ENTITY -> node.overlay().removeEntity(id());
      case WAYPOINT -> node.overlay().removeWaypoint(id());
    };
  }
}
