package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.restricted.EntryHash;
import dev.starling.core.restricted.Scope;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Write;
import java.util.Iterator;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * The digests of a region, or its size. The keys are added in ascending order, over many steps if
 * need be. Meanwhile and afterwards, the sums follow the changes of the keys that they include.
 */
final class Tally {
  /** In place of a number of digests: adds up what the entries take of a quota. */
  static final int BYTES = 0;

  final long[] digests;

  /** Null if the region has no such list for these digests. */
  @Nullable KeysByDigest byDigest;

  private final NavigableSet<OverlayKey> keys;
  private long bytes;
  private @Nullable OverlayKey last;
  private boolean isComplete;

  Tally(NavigableSet<OverlayKey> keys, int digests) {
    this.keys = keys;
    this.digests = new long[digests];
  }

  boolean isComplete() {
    return isComplete;
  }

  long bytes() {
    return bytes;
  }

  /**
   * Adds further keys, and returns whether it has all.
   *
   * @param store the result of the changes that this tally was told of
   */
  boolean complete(CausalStore<OverlayKey, Value.Dictionary> store, Slice slice) {
    if (!isComplete) {
      Iterator<OverlayKey> rest = (last == null ? keys : keys.tailSet(last, false)).iterator();
      for (int i = 0; i < Slice.SHARE && slice.hasRoom() && rest.hasNext(); i++) {
        OverlayKey key = rest.next();
        add(key, measure(store.write(key)));
        last = key;
        handleAdded(key);
        slice.spend(1);
      }
      isComplete = !rest.hasNext();
    }
    return isComplete;
  }

  /** Returns what an entry adds to its sum. */
  long measure(@Nullable Write<OverlayKey, Value.Dictionary> write) {
    if (write == null) {
      return 0;
    }
    return digests.length == BYTES ? Scope.bytes(write.key(), write.value()) : EntryHash.of(write);
  }

  void handleChange(OverlayKey key, long difference) {
    if (hasReached(key)) {
      add(key, difference);
    }
  }

  /** A key has joined the region. */
  void handleAdded(OverlayKey key) {
    if (byDigest != null && hasReached(key) && !byDigest.add(key)) {
      byDigest = null;
    }
  }

  void handleRemoved(OverlayKey key) {
    if (byDigest != null) {
      byDigest.remove(key);
    }
  }

  private boolean hasReached(OverlayKey key) {
    return isComplete || (last != null && key.compareTo(last) <= 0);
  }

  private void add(OverlayKey key, long amount) {
    if (digests.length == BYTES) {
      bytes += amount;
    } else {
      digests[EntryHash.bucket(key, digests.length)] += amount;
    }
  }
}
