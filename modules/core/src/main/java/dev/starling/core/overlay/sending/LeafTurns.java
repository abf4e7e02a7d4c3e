package dev.starling.core.overlay.sending;

import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.port.Now;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives each leaf one moment in its sync interval at which its changes leave. The moments are
 * spread evenly, so that leaves on one radio channel do not get their deltas in one burst.
 */
final class LeafTurns {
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

  /** Returns the time of the first turn of a leaf after now. */
  long nextNanos(Now now, SyncPeer leaf) {
    long intervalNanos = leaf.syncNanos();
    long offsetNanos = intervalNanos / Math.max(1, taken.length()) * places.getOrDefault(leaf, 0);
    return now.nanos() + intervalNanos - Math.floorMod(now.nanos() - offsetNanos, intervalNanos);
  }
}
