package dev.starling.core.overlay.sending;

import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.port.Now;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives each leaf one moment in its sync interval at which its changes leave. The moments are
 * spread evenly, so that leaves on one radio channel do not get their deltas in one burst. Those
 * that would be close together become one, so that their leaves can share a delta.
 */
final class LeafTurns {
  /** A channel that carries the deltas of all its leaves needs at most this time for one turn. */
  private static final long LEAST_GAP_NANOS = 125_000_000;

  /** Up to so many leaves keep a turn each, since each would have too much of a common delta. */
  private static final int FEW_LEAVES = 32;

  private final Map<SyncPeer, Integer> places = new HashMap<>();
  private final BitSet taken = new BitSet();

  void add(SyncPeer leaf) {
    int place = taken.nextClearBit(0);
    taken.set(place);
    places.put(leaf, place);
  }

  void remove(SyncPeer leaf) {
    Integer place = places.remove(leaf);
    if (place != null) {
      taken.clear(place);
    }
  }

  private long turnsFor(SyncPeer leaf) {
    long most = taken.length() <= FEW_LEAVES ? FEW_LEAVES : leaf.syncNanos() / LEAST_GAP_NANOS;
    return Math.max(1, Math.min(taken.length(), most));
  }

  /** Returns whether other leaves may have the same turn. */
  boolean isShared(SyncPeer leaf) {
    return taken.length() > turnsFor(leaf);
  }

  /** Returns the time of the first turn of a leaf after now. */
  long nextNanos(Now now, SyncPeer leaf) {
    long intervalNanos = leaf.syncNanos();
    long turns = turnsFor(leaf);
    long offsetNanos = intervalNanos / turns * (places.getOrDefault(leaf, 0) % turns);
    return now.nanos() + intervalNanos - Math.floorMod(now.nanos() - offsetNanos, intervalNanos);
  }
}
