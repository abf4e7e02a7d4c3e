package dev.starling.core.leaf;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The names whose last known process was a leaf. They outlast the list of members, so that a
 * vehicle that has been off for days is still not dialed.
 */
public final class KnownLeaves {
  /** Beyond this, the leaf that has not been heard of for longest is forgotten. */
  static final int MAX = 8_192;

  private final Map<String, Long> creations = new LinkedHashMap<>();
  private @Nullable Set<String> names;

  /** Notes whether a process is a leaf. */
  public void set(String node, long creation, boolean isLeaf) {
    boolean wasLeaf = creations.remove(node) != null;
    if (isLeaf) {
      creations.put(node, creation);
    }
    if (creations.size() > MAX) {
      creations.remove(creations.keySet().iterator().next());
    }
    names = wasLeaf == isLeaf ? names : null;
  }

  /** A process is a member. It is no leaf just because an earlier one with its name was. */
  void handleProcess(String node, long creation) {
    if (creations.getOrDefault(node, creation) != creation) {
      set(node, creation, false);
    }
  }

  public boolean contains(String node) {
    return creations.containsKey(node);
  }

  /** Returns an immutable copy. */
  Set<String> names() {
    if (names == null) {
      names = Set.copyOf(creations.keySet());
    }
    return names;
  }
}
