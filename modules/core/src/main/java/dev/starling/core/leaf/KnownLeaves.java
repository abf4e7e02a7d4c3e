package dev.starling.core.leaf;

import dev.starling.core.port.SwarmSize;
import dev.starling.core.slice.NameMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The names whose last known process was a leaf. They outlast the list of members, so that a
 * vehicle that has been off for days is still not dialed.
 */
public final class KnownLeaves {
  /** Beyond this, the leaf that has not been heard of for longest is forgotten. */
  static final int MAX = SwarmSize.LEAVES * 2;

  private final Map<String, Long> creations = new LinkedHashMap<>();
  private final @Nullable String self;
  private NameMap<Boolean> names = NameMap.empty();
  private Consumer<String> watcher = node -> {};

  /** Creates a table that always has {@code self}, which is null unless this node is a leaf. */
  public KnownLeaves(@Nullable String self) {
    this.self = self;
    if (self != null) {
      names = names.with(self, true);
    }
  }

  /** Sets who learns each name that enters or leaves this table. */
  void watch(Consumer<String> next) {
    watcher = next;
  }

  /** Notes whether a process is a leaf. */
  public void set(String node, long creation, boolean isLeaf) {
    boolean wasLeaf = creations.remove(node) != null;
    if (isLeaf) {
      creations.put(node, creation);
    }
    if (creations.size() > MAX) {
      set(creations.keySet().iterator().next(), 0, false);
    }
    if (wasLeaf != isLeaf) {
      names = names.with(node, contains(node) ? true : null);
      watcher.accept(node);
    }
  }

  /** A process is a member. It is no leaf just because an earlier one with its name was. */
  void handleProcess(String node, long creation) {
    if (creations.getOrDefault(node, creation) != creation) {
      set(node, creation, false);
    }
  }

  public boolean contains(String node) {
    return creations.containsKey(node) || node.equals(self);
  }

  /** Returns an immutable copy. */
  Set<String> names() {
    return names.keySet();
  }
}
