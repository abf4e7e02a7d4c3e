package dev.starling.core.overlay;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Selects the members to which this node sends a change immediately.
 *
 * <p>In a small swarm the writer sends its changes to all members, and nobody forwards them. In a
 * larger one, members form a tree with the writer as its root, in which each forwards the changes
 * to a few others. The tree follows from the sorted names, so all members compute the same one. If
 * members have different views or a link is missing, anti-entropy delivers the missing changes.
 */
final class Fanout {
  /** Up to this number of other members, the writer sends its changes to all of them. */
  static final int MAX_DIRECT = 16;

  static final int CHILDREN = 8;

  private final String self;
  private final Set<String> peers = new HashSet<>();

  /** The sorted names of all members, including this node; empty if it has to be rebuilt. */
  private final List<String> ring = new ArrayList<>();

  /** The index of each name in {@link #ring}. */
  private final Map<String, Integer> indexes = new HashMap<>();

  Fanout(String self) {
    this.self = self;
  }

  void add(String peer) {
    peers.add(peer);
    ring.clear();
  }

  void remove(String peer) {
    peers.remove(peer);
    ring.clear();
  }

  /** Returns the members to which this node sends the changes of {@code origin}. */
  Collection<String> targets(String origin) {
    if (peers.size() <= MAX_DIRECT) {
      return origin.equals(self) ? others() : List.of();
    }
    int size = ring().size();
    int root = indexOf(origin);
    if (root < 0) {
      return List.of();
    }
    int depth = Math.floorMod(indexOf(self) - root, size);
    List<String> children = new ArrayList<>(CHILDREN);
    for (int i = 1; i <= CHILDREN; i++) {
      long child = (long) depth * CHILDREN + i;
      if (child < size) {
        children.add(ring.get((int) ((root + child) % size)));
      }
    }
    return children;
  }

  boolean isTarget(String origin, String peer) {
    if (peers.size() <= MAX_DIRECT) {
      return origin.equals(self);
    }
    int root = indexOf(origin);
    if (root < 0) {
      return false;
    }
    int size = ring().size();
    int parent = Math.floorMod(indexOf(self) - root, size);
    int child = Math.floorMod(indexOf(peer) - root, size);
    return child > 0 && (child - 1) / CHILDREN == parent;
  }

  private List<String> others() {
    List<String> others = new ArrayList<>(ring());
    others.remove(self);
    return others;
  }

  private List<String> ring() {
    if (ring.isEmpty()) {
      ring.addAll(peers);
      ring.add(self);
      ring.sort(Comparator.naturalOrder());
      indexes.clear();
      for (String node : ring) {
        indexes.put(node, indexes.size());
      }
    }
    return ring;
  }

  /** Returns the index of a node in the ring; negative if it is not a member. */
  private int indexOf(String node) {
    ring();
    return indexes.getOrDefault(node, -1);
  }
}
