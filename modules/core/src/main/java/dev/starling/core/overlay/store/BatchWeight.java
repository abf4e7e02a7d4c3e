package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Write;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides where a batch of logged deltas ends.
 *
 * <p>A delta cannot skip a replaced write unless it also contains the change that replaces it. A
 * batch that ended at a fixed size would therefore send a slow link through the whole history of
 * each key. So a batch goes on while much of it is outdated: later deltas replace that part, and
 * each key travels once, with its current value.
 */
final class BatchWeight {
  /** A batch is applied as a whole, and lost as a whole in an outage. So it ends at this size. */
  static final int MAX_BYTES = 128 << 10;

  /** A batch may end when at most one in so many of its bytes is outdated. */
  private static final int TOLERATED = 4;

  private record Weight(long bytes, long outdatedBytes) {}

  private final CausalStore<OverlayKey, Value.Dictionary> store;
  private final Map<OverlayKey, Weight> weights = new HashMap<>();
  private long bytes;
  private long outdatedBytes;

  BatchWeight(CausalStore<OverlayKey, Value.Dictionary> store) {
    this.store = store;
  }

  /** Adds the entries of a delta, each with its own size. */
  void add(Delta<OverlayKey, Value.Dictionary> delta) {
    for (Delta.Entry<OverlayKey, Value.Dictionary> entry : delta.entries()) {
      long share = DeltaLog.size(entry);
      Weight weight = new Weight(share, isCurrent(entry) ? 0 : share);
      Weight replaced = weights.put(entry.key(), weight);
      bytes += weight.bytes() - (replaced == null ? 0 : replaced.bytes());
      outdatedBytes += weight.outdatedBytes() - (replaced == null ? 0 : replaced.outdatedBytes());
    }
  }

  private boolean isCurrent(Delta.Entry<OverlayKey, Value.Dictionary> entry) {
    if (entry.writes().isEmpty()) {
      return store.get(entry.key()) == null;
    }
    for (Write<OverlayKey, Value.Dictionary> live : store.writes(entry.key())) {
      if (live.dot().equals(entry.writes().get(0).dot())) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the batch should end before a delta of that size. */
  boolean endsBefore(Delta<OverlayKey, Value.Dictionary> delta, long deltaBytes, int wantedBytes) {
    if (bytes > MAX_BYTES) {
      return true;
    }
    if (bytes + deltaBytes <= wantedBytes || outdatedBytes * TOLERATED > bytes) {
      return false;
    }
    for (Delta.Entry<OverlayKey, Value.Dictionary> entry : delta.entries()) {
      if (!weights.containsKey(entry.key())) {
        return true;
      }
    }
    return false;
  }

  boolean isMostlyOutdated() {
    return 2 * outdatedBytes > bytes;
  }
}
