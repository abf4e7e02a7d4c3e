package dev.starling.core.view;

import dev.starling.core.port.Now;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The connections that this node needs. */
final class Demand {
  /** Idle timeout of a connection that carries user messages. */
  private static final long AFTER_MESSAGE_NANOS = 60_000_000_000L;

  private final Set<String> pinned = new HashSet<>();
  private final Map<String, Long> lastMessageNanos = new HashMap<>();

  private boolean wantsAll;
  private Set<String> neighbors = Set.of();
  private boolean all;

  void update(Set<String> ringNeighbors, boolean allMembers) {
    neighbors = ringNeighbors;
    all = allMembers;
  }

  Set<String> neighbors() {
    return neighbors;
  }

  boolean isNeighbor(String node) {
    return neighbors.contains(node);
  }

  boolean includesAll() {
    return all;
  }

  boolean includes(String node) {
    return all || isNeighbor(node) || pinned.contains(node) || lastMessageNanos.containsKey(node);
  }

  void wantAll() {
    wantsAll = true;
  }

  boolean wantsAll() {
    return wantsAll;
  }

  void pin(String node) {
    pinned.add(node);
  }

  void unpin(String node) {
    pinned.remove(node);
  }

  /** A user sends a message to a member. Returns whether it is the first one for a while. */
  boolean handleMessage(Now now, String node) {
    return lastMessageNanos.put(node, now.nanos()) == null;
  }

  /** Removes the nodes whose idle timeout has expired. Returns whether there were any. */
  boolean expire(Now now) {
    return lastMessageNanos.values().removeIf(nanos -> now.nanos() - nanos >= AFTER_MESSAGE_NANOS);
  }
}
