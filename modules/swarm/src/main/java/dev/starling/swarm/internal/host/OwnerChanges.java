package dev.starling.swarm.internal.host;

import dev.starling.swarm.SharedMap;

/** What the {@code Transaction} of a node also does for Starling's own adapters. */
public interface OwnerChanges {
  /** Makes a present entry outlive its lease. Unlike a removal, it keeps the time to live. */
  <K, V> void dropOwner(SharedMap<K, V> map, K key);
}
