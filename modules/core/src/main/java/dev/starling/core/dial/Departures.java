package dev.starling.core.dial;

import dev.starling.core.port.DialFailure;
import dev.starling.core.port.Now;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The nodes that have left the swarm recently. Discovery reports such a node for a while, and a
 * node in the settings may be restarting, so failed dials to it are expected.
 */
final class Departures {
  static final Duration GRACE = Duration.ofMinutes(2);

  /** Oldest first. */
  private final Map<String, Long> leftNanos = new LinkedHashMap<>();

  void add(Now now, String node) {
    leftNanos.remove(node);
    leftNanos.put(node, now.nanos());
    if (leftNanos.size() > Connector.MAX_REMEMBERED) {
      leftNanos.remove(leftNanos.keySet().iterator().next());
    }
  }

  void remove(String node) {
    leftNanos.remove(node);
  }

  boolean includes(String node) {
    return leftNanos.containsKey(node);
  }

  /** Returns whether a failure only shows that the node is gone. One that rejects is back. */
  boolean explains(Now now, String node, DialFailure failure) {
    Long since = leftNanos.get(node);
    return since != null
        && now.nanos() - since < GRACE.toNanos()
        && failure != DialFailure.REJECTED;
  }
}
