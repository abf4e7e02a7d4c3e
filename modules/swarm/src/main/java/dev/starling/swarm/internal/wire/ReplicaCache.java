package dev.starling.swarm.internal.wire;

import dev.starling.crdt.Replica;
import org.jspecify.annotations.Nullable;

/**
 * Lets decoded messages share equal replicas. Each stored write would otherwise keep the copy from
 * its message, and version vectors would compare names instead of references.
 *
 * <p>Each slot holds the last replica that hashed to it, so peers cannot make the cache grow.
 * Threads need no lock, because replicas are immutable.
 */
final class ReplicaCache {
  private static final int SLOTS = 4_096;
  private static final @Nullable Replica[] RECENT = new @Nullable Replica[SLOTS];

  private ReplicaCache() {}

  /** Returns an equal replica. */
  static Replica shared(Replica replica) {
    int slot = Math.floorMod(replica.hashCode(), SLOTS);
    Replica known = RECENT[slot];
    if (known != null && known.equals(replica)) {
      return known;
    }
    RECENT[slot] = replica;
    return replica;
  }
}
