package dev.starling.server.backup;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Dot;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import dev.starling.server.internal.BackupReader;
import dev.starling.server.internal.RestoreMemory;
import dev.starling.swarm.Swarm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The content of a backup, held until it is known to be whole. Shares keys and values with the node
 * where they are equal. The rest has the same bound as changes that arrive from other nodes.
 */
final class SavedData implements BackupReader.Content {
  /** The memory of an entry whose key and value are shared. */
  private static final int SHARED_ENTRY_BYTES = 32;

  /**
   * A visible value. The dot is null in format 1.
   *
   * @param stamp the timestamp of its write, or what stands for that in format 1
   */
  record Entry(OverlayKey key, Value.Dictionary value, @Nullable Dot dot, long stamp) {}

  final int format;
  final List<Entry> values = new ArrayList<>();
  final Map<String, Long> counters = new TreeMap<>();

  private final Swarm swarm;
  private final long atMillis;
  private final RestoreMemory memory;
  private VersionVector vector = VersionVector.EMPTY;
  private CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary> writes =
      new CausalStore.SnapshotBuilder<>(vector);

  SavedData(Swarm swarm, int format, long atMillis) {
    this.atMillis = Math.max(0, Math.min(atMillis, System.currentTimeMillis()));
    this.swarm = swarm;
    this.format = format;
    this.memory = new RestoreMemory(swarm);
  }

  /** Returns the saved store; an empty one for format 1. */
  CausalStore<OverlayKey, Value.Dictionary> history() {
    return writes.toStore();
  }

  /** Returns whether the node that made the backup had applied a change. */
  boolean hasSeen(Dot dot) {
    return vector.contains(dot);
  }

  @Override
  public void history(VersionVector saved) {
    vector = saved;
    writes = new CausalStore.SnapshotBuilder<>(saved);
  }

  @Override
  public void write(Write<OverlayKey, Value.Dictionary> write, boolean hidden) {
    Entry entry = hold(write.key(), write.value(), write.dot(), write.stamp());
    writes.add(new Write<>(write.dot(), write.stamp(), entry.key(), entry.value()));
    if (!hidden) {
      values.add(entry);
    }
  }

  @Override
  public void value(OverlayKey key, Value.Dictionary value) {
    // After a restart, a node computes the remaining life of an entry from its timestamp.
    boolean expires = SharedKey.isShared(key) && SharedEntry.ttlMillis(value) > 0;
    values.add(hold(key, value, null, HybridClock.stamp(expires ? atMillis : 0, 1)));
  }

  @Override
  public void counter(String name, long value) {
    memory.reserve(SHARED_ENTRY_BYTES + 2L * name.length(), swarm.overlay().snapshot().store());
    counters.put(name, value);
  }

  private Entry hold(OverlayKey key, Value.Dictionary value, @Nullable Dot dot, long stamp) {
    CausalStore<OverlayKey, Value.Dictionary> store = swarm.overlay().snapshot().store();
    Write<OverlayKey, Value.Dictionary> known = store.write(key);
    if (known != null && known.value().equals(value)) {
      memory.reserve(SHARED_ENTRY_BYTES, store);
      return new Entry(known.key(), known.value(), dot, stamp);
    }
    memory.reserve(key.heapBytes() + value.heapBytes(), store);
    return new Entry(key, value, dot, stamp);
  }
}
