package dev.starling.core.comms;

import dev.starling.core.port.Now;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Follows the routes to nodes whose connection has just ended. When a process dies, the others'
 * lists of links give a route to it for a moment, and the monitor has to learn that this was no
 * sign of life.
 */
final class LostNeighbors {
  /** A route that lasts longer than this may lead to a living node. */
  private static final long FOLLOWED_NANOS = 1_000_000_000;

  private final Map<String, Long> lostNanos = new TreeMap<>();
  private final Map<String, Route> lastRoutes = new HashMap<>();

  void add(Now now, String node) {
    lostNanos.put(node, now.nanos());
  }

  /** Takes freshly computed routes, and reports those that all neighbors have withdrawn. */
  void update(Now now, Routes routes, Monitoring monitoring) {
    lostNanos.values().removeIf(nanos -> now.nanos() - nanos >= FOLLOWED_NANOS);
    lastRoutes.keySet().retainAll(lostNanos.keySet());
    for (String node : List.copyOf(lostNanos.keySet())) {
      Route route = routes.to(node);
      Route last = lastRoutes.get(node);
      if (route != null) {
        lastRoutes.put(node, route);
      } else if (last != null && routes.knowsAllLinks()) {
        lastRoutes.remove(node);
        monitoring.routeWithdrawn(now, last);
      }
    }
  }

  boolean awaitsVerdict() {
    return !lastRoutes.isEmpty();
  }
}
