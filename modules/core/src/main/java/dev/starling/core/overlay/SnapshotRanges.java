package dev.starling.core.overlay;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayLimits;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.OverlayMessage.KnownWrite;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.List;

/** Splits a store into ranges of key hashes, which are sent or stored one by one. */
public final class SnapshotRanges {
  private static final int MAX_WRITES = 256;
  private static final int OVERHEAD_BYTES = 48;

  private SnapshotRanges() {}

  /**
   * Returns the range that begins at a hash. Its {@code next} is the start of the following range,
   * or 0 if there is none. Writes with the same hash are always in the same range.
   *
   * @param from first hash; 0 for the first range, which is the only one with the vector of the
   *     store
   * @param exchange identifies the transfer
   * @param known the vector of the receiver; values of writes that it has seen are left out
   * @param maxBytes size after which no further hash is added
   */
  public static OverlayMessage.Range from(
      int from,
      long exchange,
      CausalStore<OverlayKey, Value.Dictionary> store,
      VersionVector known,
      int maxBytes) {
    List<KnownWrite> knownWrites = new ArrayList<>();
    List<Write<OverlayKey, Value.Dictionary>> writes = new ArrayList<>();
    List<Write<OverlayKey, Value.Dictionary>> range = store.range(from, MAX_WRITES);
    // The successor of the highest hash is 0, which marks the last range.
    int next =
        range.size() < MAX_WRITES ? 0 : CausalStore.hash(range.get(range.size() - 1).key()) + 1;
    long bytes = 0;
    int lastHash = 0;
    for (Write<OverlayKey, Value.Dictionary> write : range) {
      int hash = CausalStore.hash(write.key());
      if (bytes > maxBytes && hash != lastHash) {
        next = hash;
        break;
      }
      lastHash = hash;
      bytes += OVERHEAD_BYTES + write.key().id().length();
      if (known.contains(write.dot())) {
        knownWrites.add(new KnownWrite(write.key(), write.dot()));
      } else {
        bytes += OverlayLimits.size(write.value());
        writes.add(write);
      }
    }
    VersionVector vector = from == 0 ? store.vector() : VersionVector.EMPTY;
    return new OverlayMessage.Range(exchange, vector, from, next, knownWrites, writes);
  }
}
