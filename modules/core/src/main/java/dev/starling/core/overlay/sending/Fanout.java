package dev.starling.core.overlay.sending;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Selects the members to which this node sends a change immediately.
 *
 * <p>In a small swarm the writer sends its changes to all members, and nobody forwards them. In a
 * larger one, members form a tree with the writer as its root, in which each forwards the changes
 * to a few others. The tree follows from the sorted names, so all members compute the same one. If
 * members have different views or a link is missing, anti-entropy delivers the missing changes.
 *
 * <p>Without a full mesh, a {@link Tree} replaces these trees.
 */
public final class Fanout {
  /** The place of this node in the one tree of a swarm with partial views. */
  public interface Tree {
    /** Computes its parent and its children. */
    Supplier<List<String>> neighbors();

    /** Returns the connected members that are in the tree. */
    Set<String> included();
  }

  /** Up to this number of other members, the writer sends its changes to all of them. */
  static final int MAX_DIRECT = 16;

  static final int CHILDREN = 8;

  private final String self;

  /** The sorted names of all members, including this node. */
  private final List<String> ring = new ArrayList<>();

  /** Caches {@link #ring} without this node. Null after the members have changed. */
  private @Nullable List<String> others;

  private @Nullable Tree tree;

  /** Null until a change has to be forwarded along the current tree. */
  private @Nullable List<String> treeNeighbors;

  public Fanout(String self) {
    this.self = self;
    ring.add(self);
  }

  public void setTree(@Nullable Tree next) {
    tree = next;
    treeNeighbors = null;
  }

  private List<String> neighborsIn(Tree current) {
    if (treeNeighbors == null) {
      treeNeighbors = current.neighbors().get();
    }
    return treeNeighbors;
  }

  public void add(String peer) {
    int index = indexOf(peer);
    if (index < 0) {
      ring.add(-index - 1, peer);
      others = null;
    }
  }

  public void remove(String peer) {
    ring.remove(peer);
    others = null;
  }

  /** Returns the members to which this node sends the changes of {@code origin}. */
  public List<String> targets(String origin) {
    if (tree != null) {
      return origin.equals(self)
          ? others().stream().filter(peer -> originsFor(peer).test(self)).toList()
          : neighborsIn(tree);
    }
    if (isDirect()) {
      return origin.equals(self) ? others() : List.of();
    }
    int root = indexOf(origin);
    if (root < 0) {
      return List.of();
    }
    int first = Math.floorMod(indexOf(self) - root, ring.size()) * CHILDREN + 1;
    List<String> children = new ArrayList<>();
    for (int child = first; child < Math.min(first + CHILDREN, ring.size()); child++) {
      children.add(ring.get((root + child) % ring.size()));
    }
    return children;
  }

  /** Returns a test for the nodes whose changes this node sends to a member. */
  Predicate<String> originsFor(String peer) {
    if (tree == null) {
      return origins(peer)::contains;
    }
    if (neighborsIn(tree).contains(peer)) {
      return origin -> true;
    }
    return tree.included().contains(peer) ? origin -> false : self::equals;
  }

  /**
   * Returns the nodes whose changes this node sends to a member: the inverse of {@link #targets} in
   * a full mesh.
   */
  List<String> origins(String peer) {
    if (isDirect()) {
      return List.of(self);
    }
    int own = indexOf(self);
    int distance = Math.floorMod(indexOf(peer) - own, ring.size());
    List<String> origins = new ArrayList<>();
    // In a tree, child i of the node at a position is at position * CHILDREN + i.
    for (int i = 1; i <= Math.min(CHILDREN, distance); i++) {
      int position = (distance - i) / (CHILDREN - 1);
      int child = position + distance;
      if (child == position * CHILDREN + i && child < ring.size()) {
        origins.add(ring.get(Math.floorMod(own - position, ring.size())));
      }
    }
    return origins;
  }

  /** Returns whether changes travel along the tree of a swarm with partial views. */
  public boolean hasTree() {
    return tree != null;
  }

  /** Returns whether each writer sends its changes to all members itself. */
  public boolean isFlat() {
    return tree == null && isDirect();
  }

  private boolean isDirect() {
    return ring.size() - 1 <= MAX_DIRECT;
  }

  private List<String> others() {
    if (others == null) {
      others = new ArrayList<>(ring);
      others.remove(self);
    }
    return others;
  }

  /** Returns the index of a node in the ring; negative if it is not a member. */
  private int indexOf(String node) {
    return Collections.binarySearch(ring, node);
  }

  /** Returns whether members ask for the changes that they need, and get no others. */
  public boolean isChoosy() {
    return isFlat();
  }
}
