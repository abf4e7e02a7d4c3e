package dev.starling.crdt;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One write or removal in a {@link CausalStore}, as replicas send it to each other.
 *
 * @param dot the identity of the change. Removals have one, too, so that a version vector describes
 *     everything that a replica has applied
 * @param stamp decides which of several concurrent writes is returned; see {@link HybridClock}
 * @param value null for a removal
 * @param replaced the live writes of the key that the writer had applied
 */
public record Change<K, V>(Dot dot, long stamp, K key, @Nullable V value, List<Dot> replaced) {
  public Change {
    replaced = List.copyOf(replaced);
  }

  public boolean isRemoval() {
    return value == null;
  }
}
