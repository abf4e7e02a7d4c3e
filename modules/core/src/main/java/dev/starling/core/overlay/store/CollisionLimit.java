package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;
import dev.starling.crdt.CausalStore;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Checks the keys of one message or call against {@link OverlayLimits#MAX_KEYS_OF_A_HASH}. */
public final class CollisionLimit {
  private final CausalStore<OverlayKey, Value.Dictionary> store;
  private final Map<OverlayKey, Boolean> asked = new HashMap<>();
  private final Map<Integer, Integer> added = new HashMap<>();

  public CollisionLimit(CausalStore<OverlayKey, Value.Dictionary> store) {
    this.store = store;
  }

  /**
   * Returns true if all keys fit. This is much faster than calling {@link #allows} for each one,
   * but it may return false although they fit, because it counts similar hash codes together.
   */
  public static boolean surelyAllows(
      Collection<OverlayKey> keys, CausalStore<OverlayKey, ?> store) {
    int[] similar = new int[keys.size()];
    for (OverlayKey key : keys) {
      int atMost = ++similar[Math.floorMod(key.hashCode(), similar.length)];
      if (store.keysWithSameHash(key) + atMost > OverlayLimits.MAX_KEYS_OF_A_HASH) {
        return false;
      }
    }
    return true;
  }

  public boolean allows(OverlayKey key) {
    return store.get(key) != null || asked.computeIfAbsent(key, this::allowsNew);
  }

  private boolean allowsNew(OverlayKey key) {
    int others = store.keysWithSameHash(key) + added.merge(key.hashCode(), 1, Integer::sum);
    return others <= OverlayLimits.MAX_KEYS_OF_A_HASH;
  }
}
