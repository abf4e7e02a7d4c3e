package dev.starling.core.monitor;

import dev.starling.core.port.Now;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Processes of other nodes that have ended recently. Reports from other members that such a process
 * is alive are outdated.
 */
final class EndedIncarnations {
  static final int MAX = 1_024;

  private record Incarnation(String node, long creation) {}

  private final long holdsNanos;
  private final Map<Incarnation, Long> sinceNanos = new LinkedHashMap<>();

  EndedIncarnations(long holdsNanos) {
    this.holdsNanos = holdsNanos;
  }

  void add(Now now, String node, long creation) {
    sinceNanos.put(new Incarnation(node, creation), now.nanos());
    if (sinceNanos.size() > MAX) {
      sinceNanos.remove(sinceNanos.keySet().iterator().next());
    }
  }

  boolean contains(Now now, String node, long creation) {
    Incarnation incarnation = new Incarnation(node, creation);
    Long since = sinceNanos.get(incarnation);
    if (since != null && now.nanos() - since >= holdsNanos) {
      sinceNanos.remove(incarnation);
      return false;
    }
    return since != null;
  }
}
