package dev.starling.swarm.internal.events;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.SwarmEvent.OverlayChanged;
import dev.starling.core.api.SwarmEvent.SharedChanged;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Combines the changes of one collection, or of the overlay, into one for each key: from its first
 * value to its latest. Not thread-safe.
 *
 * <p>It has only keys that exist or existed before their first change, which bounds the memory.
 */
final class LatestChanges {
  private final Map<String, SwarmEvent> byKey = new LinkedHashMap<>();

  /** Adds a change, and returns whether it has replaced an earlier one. */
  boolean add(SwarmEvent event) {
    return event instanceof OverlayChanged change ? add(change) : add((SharedChanged) event);
  }

  private boolean add(SharedChanged next) {
    SharedChanged earlier = (SharedChanged) byKey.remove(next.key());
    var before = earlier == null ? next.before() : earlier.before();
    if (before != null || next.after() != null) {
      byKey.put(
          next.key(),
          new SharedChanged(
              next.atMillis(), next.kind(), next.collection(), next.key(), before, next.after()));
    }
    return earlier != null;
  }

  private boolean add(OverlayChanged next) {
    String key = next.kind() + " " + next.id();
    OverlayChanged earlier = (OverlayChanged) byKey.remove(key);
    var before = earlier == null ? next.before() : earlier.before();
    if (before != null || next.after() != null) {
      byKey.put(
          key, new OverlayChanged(next.atMillis(), next.kind(), next.id(), before, next.after()));
    }
    return earlier != null;
  }

  /** Returns the changes in the order in which the keys have last changed. */
  Collection<SwarmEvent> all() {
    return byKey.values();
  }
}
