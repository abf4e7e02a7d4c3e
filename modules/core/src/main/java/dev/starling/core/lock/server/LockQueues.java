package dev.starling.core.lock.server;

import dev.starling.core.api.Token;
import dev.starling.core.port.Now;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Who waits for which lock, in the order of arrival. Only the commander knows that. */
final class LockQueues {
  static final int MAX_PLACES = 4_096;
  static final int MAX_PLACES_OF_A_NAME = MAX_PLACES / 2;

  /** The place of one waiter, which ends unless the waiter asks again. */
  static final class Place {
    final String name;
    final String node;
    final long claim;
    long endNanos;

    /** Whether it was told since its last request that the lock is free. */
    boolean called;

    /** The lease that its last request has found; null if there was none. */
    @Nullable Token behind;

    Place(String name, String node, long claim) {
      this.name = name;
      this.node = node;
      this.claim = claim;
    }
  }

  private final Map<String, Map<Long, Place>> queues = new TreeMap<>();
  private final Map<Long, Place> byClaim = new HashMap<>();
  private int places;

  /** The locks that were refused to a request that does not wait, since their last grant. */
  private final Set<String> tried = new HashSet<>();

  void handleTried(String name) {
    if (tried.size() >= MAX_PLACES) {
      tried.clear();
    }
    tried.add(name);
  }

  void handleGranted(String name) {
    tried.remove(name);
  }

  /** Returns whether somebody other than its holder has asked for a lock. */
  boolean isWanted(String name) {
    return queues.containsKey(name) || tried.contains(name);
  }

  boolean isCrowded(String name) {
    return queues.getOrDefault(name, Map.of()).size() >= MAX_PLACES_OF_A_NAME;
  }

  /** Adds a waiter, or prolongs its place. Returns false if there is no room. */
  boolean keep(String name, String node, long claim, @Nullable Token behind, long endNanos) {
    Place place = queues.getOrDefault(name, Map.of()).get(claim);
    if (place == null) {
      if (places >= MAX_PLACES || isCrowded(name)) {
        return false;
      }
      places++;
      place = new Place(name, node, claim);
      byClaim.put(claim, place);
      queues.computeIfAbsent(name, first -> new LinkedHashMap<>()).put(claim, place);
    }
    place.endNanos = endNanos;
    place.behind = behind;
    place.called = false;
    return true;
  }

  void remove(String name, long claim) {
    Map<Long, Place> queue = queues.get(name);
    if (queue != null && queue.remove(claim) != null) {
      places--;
      byClaim.remove(claim);
      if (queue.isEmpty()) {
        queues.remove(name);
      }
    }
  }

  void removeIf(Predicate<Place> condition) {
    for (Map.Entry<String, Map<Long, Place>> queue : new TreeMap<>(queues).entrySet()) {
      for (Place place : List.copyOf(queue.getValue().values())) {
        if (condition.test(place)) {
          remove(queue.getKey(), place.claim);
        }
      }
    }
  }

  @Nullable Place ofClaim(long claim) {
    return byClaim.get(claim);
  }

  @Nullable Place first(String name) {
    Map<Long, Place> queue = queues.get(name);
    return queue == null ? null : queue.values().iterator().next();
  }

  Set<String> names() {
    return queues.keySet();
  }

  long untilFirstEndNanos(Now now) {
    return queues.values().stream()
        .flatMap(queue -> queue.values().stream())
        .mapToLong(place -> place.endNanos - now.nanos())
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
