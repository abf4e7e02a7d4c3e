package dev.starling.core.overlay;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.OverlayMessage.KnownWrite;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Write;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the store of another member from its ranges. It is not merged before the last range has
 * arrived.
 */
final class SnapshotReceiver {
  final String source;
  private CausalStore.@Nullable SnapshotBuilder<OverlayKey, Value.Dictionary> assembly;
  private long exchange;
  private int next;
  private long arrivedBytes;

  SnapshotReceiver(String source) {
    this.source = source;
  }

  /** Returns the number of the transfer; 0 before the first range. */
  long exchange() {
    return exchange;
  }

  /** Returns the first hash that is still missing. */
  int next() {
    return next;
  }

  /** Returns the size of the writes that were not in the store of this node. */
  long arrivedBytes() {
    return arrivedBytes;
  }

  /**
   * Adds a range. Ignores it if it is not the next one.
   *
   * @param local the store of this node. It supplies values that the sender left out, unless they
   *     were replaced in the meantime
   * @return whether the range was added
   * @throws IllegalArgumentException if a write contradicts the vector of the store
   */
  boolean take(OverlayMessage.Range range, CausalStore<OverlayKey, Value.Dictionary> local) {
    if (range.exchange() != exchange && range.from() == 0) {
      exchange = range.exchange();
      next = 0;
      arrivedBytes = 0;
      assembly = new CausalStore.SnapshotBuilder<>(range.vector());
    }
    CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary> target = assembly;
    if (target == null || range.exchange() != exchange || range.from() != next) {
      return false;
    }
    // All keys of one hash code are in the same range.
    HashRoom room = new HashRoom(CausalStore.empty());
    boolean allFit =
        HashRoom.surelyHas(range.writes().stream().map(Write::key).toList(), CausalStore.empty());
    long bytesBefore = target.heapBytes();
    for (Write<OverlayKey, Value.Dictionary> write : range.writes()) {
      if (allFit || room.has(write.key())) {
        target.add(write);
      }
    }
    arrivedBytes += target.heapBytes() - bytesBefore;
    for (KnownWrite known : range.known()) {
      for (Write<OverlayKey, Value.Dictionary> write : local.writes(known.key())) {
        if (write.dot().equals(known.dot())) {
          target.add(write);
        }
      }
    }
    next = range.next();
    return true;
  }

  /** Returns the complete store. Valid after the last range was added. */
  CausalStore<OverlayKey, Value.Dictionary> store() {
    return assembly == null ? CausalStore.empty() : assembly.toStore();
  }
}
