package dev.starling.core.restricted;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.NameHash;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Write;

/** The hashes with which a leaf and its base compare entries. Part of the wire format. */
public final class EntryHash {
  private EntryHash() {}

  /** Two writers can give a key the same timestamp, so the value counts, too. */
  public static long of(Write<OverlayKey, Value.Dictionary> write) {
    long key = NameHash.of(write.key().id()) + write.key().hashCode();
    return NameHash.mix(NameHash.mix(NameHash.mix(key + write.stamp()) + write.value().hashCode()));
  }

  /** Returns the index of the digest that covers a key. */
  public static int bucket(OverlayKey key, int buckets) {
    return Math.floorMod(CausalStore.hash(key), buckets);
  }

  /** Returns what stands for a writer's name, which a leaf must not learn. */
  public static String ofNode(String node) {
    return Long.toHexString(NameHash.of(node));
  }
}
