package dev.starling.core.view;

import dev.starling.core.message.NameHash;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects the neighbors of a node. Each ring orders all nodes by another hash of their names, and
 * the neighbors are the next and the previous node on each ring. Nodes that know the same members
 * therefore select each other, and paths are about as short as in a random graph.
 *
 * <p>Source: L. Suresh et al., Stable and Consistent Membership at Scale with Rapid, 2018.
 */
final class Rings {
  private final long self;

  /** The nearest node in each direction of each ring, and the unsigned distance to it. */
  private final @Nullable String[] nearest;

  private final long[] distances;
  private int size = 1;

  /** Creates rings that contain only the node with this {@link NameHash}. */
  Rings(long self, int rings) {
    this.self = self;
    this.nearest = new String[2 * rings];
    this.distances = new long[2 * rings];
  }

  void add(String node, long id) {
    size++;
    for (int ring = 0; 2 * ring < nearest.length; ring++) {
      long distance = position(id, ring) - position(self, ring);
      keepNearer(2 * ring, node, distance);
      keepNearer(2 * ring + 1, node, -distance);
    }
  }

  private static long position(long id, int ring) {
    return NameHash.mix(NameHash.mix(id + ring));
  }

  private void keepNearer(int direction, String node, long distance) {
    if (nearest[direction] == null || Long.compareUnsigned(distance, distances[direction]) < 0) {
      nearest[direction] = node;
      distances[direction] = distance;
    }
  }

  /** Returns the number of nodes, including this one. */
  int size() {
    return size;
  }

  /** Returns the successor and the predecessor of this node on each ring. */
  Set<String> neighbors() {
    return select(nearest.length, 1);
  }

  /** Returns the successor of this node on each of the first {@code rings} rings. */
  Set<String> successors(int rings) {
    return select(Math.min(2 * rings, nearest.length), 2);
  }

  private Set<String> select(int directions, int step) {
    Set<String> neighbors = new HashSet<>();
    for (int i = 0; i < directions; i += step) {
      if (nearest[i] != null) {
        neighbors.add(nearest[i]);
      }
    }
    return neighbors;
  }
}
