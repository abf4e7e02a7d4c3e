package dev.starling.core.overlay.catchup;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage.Fetch;
import dev.starling.core.message.OverlayMessage.Held;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The parts of snapshots that have arrived, without a gap from hash 0 on. They outlast connections
 * and sources: the next attempt overwrites them, and needs only what has changed since.
 */
final class ReceivedRanges {
  private static final Comparator<Write<OverlayKey, Value.Dictionary>> BY_HASH =
      Comparator.comparingLong(HashRange::hashOf);

  /**
   * The writes of the snapshot with that vector, ascending by hash.
   *
   * @param bytes the heap of those that the store of this node does not have
   */
  private record Part(
      long end,
      VersionVector vector,
      List<Write<OverlayKey, Value.Dictionary>> writes,
      long bytes) {}

  /** By their first hash. */
  private final NavigableMap<Long, Part> parts = new TreeMap<>();

  private long bytes;

  /** Returns the first hash of which nothing has arrived. */
  long end() {
    return parts.isEmpty() ? 0 : parts.lastEntry().getValue().end();
  }

  /** Returns the size of the writes that were not in the store of this node. */
  long bytes() {
    return bytes;
  }

  /** Describes these parts, followed by the store of this node for the remaining hashes. */
  List<Held> held(VersionVector local) {
    List<Held> held = new ArrayList<>();
    for (Part part : parts.values()) {
      // Later parts come from earlier attempts, so their vector can stand for both.
      if (held.size() == Fetch.MAX_HELD - 1
          || (!held.isEmpty() && held.get(held.size() - 1).vector().equals(part.vector()))) {
        held.remove(held.size() - 1);
      }
      held.add(new Held((int) part.end(), part.vector()));
    }
    if (end() < HashRange.END) {
      held.add(new Held(0, local));
    }
    return held;
  }

  /** Returns the writes that have arrived in a range. */
  List<Write<OverlayKey, Value.Dictionary>> writesIn(HashRange range) {
    List<Write<OverlayKey, Value.Dictionary>> writes = new ArrayList<>();
    Long first = parts.floorKey(range.from());
    if (first != null) {
      for (Part part : parts.subMap(first, range.end()).values()) {
        writes.addAll(part.writes().subList(index(part, range.from()), index(part, range.end())));
      }
    }
    return writes;
  }

  /** Returns the index of the first write with at least that hash. */
  private static int index(Part part, long hash) {
    int low = 0;
    int high = part.writes().size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (HashRange.hashOf(part.writes().get(middle)) < hash) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Replaces a range, which must not begin after {@link #end}.
   *
   * @param writes in any order; this method takes ownership of the list
   * @param local the vector of this node
   */
  void put(
      HashRange range,
      VersionVector vector,
      List<Write<OverlayKey, Value.Dictionary>> writes,
      VersionVector local) {
    split(range.from(), local);
    split(range.end(), local);
    Map<Long, Part> replaced = parts.subMap(range.from(), range.end());
    replaced.values().forEach(part -> bytes -= part.bytes());
    replaced.clear();
    writes.sort(BY_HASH);
    add(range, vector, writes, local);
  }

  private void split(long hash, VersionVector local) {
    Map.Entry<Long, Part> entry = parts.lowerEntry(hash);
    if (entry != null && entry.getValue().end() > hash) {
      Part part = entry.getValue();
      bytes -= part.bytes();
      HashRange lower = new HashRange(entry.getKey(), hash);
      HashRange upper = new HashRange(hash, part.end());
      List<Write<OverlayKey, Value.Dictionary>> upperWrites = writesIn(upper);
      add(lower, part.vector(), writesIn(lower), local);
      add(upper, part.vector(), upperWrites, local);
    }
  }

  private void add(
      HashRange range,
      VersionVector vector,
      List<Write<OverlayKey, Value.Dictionary>> writes,
      VersionVector local) {
    long partBytes = 0;
    for (Write<OverlayKey, Value.Dictionary> write : writes) {
      if (!local.contains(write.dot())) {
        partBytes += write.key().heapBytes() + write.value().heapBytes();
      }
    }
    parts.put(range.from(), new Part(range.end(), vector, writes, partBytes));
    bytes += partBytes;
  }

  /** Moves all writes into a store. All parts must be of the snapshot with that vector. */
  CausalStore<OverlayKey, Value.Dictionary> drainTo(VersionVector vector) {
    CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary> store =
        new CausalStore.SnapshotBuilder<>(vector);
    while (!parts.isEmpty()) {
      parts.pollFirstEntry().getValue().writes().forEach(store::add);
    }
    bytes = 0;
    return store.toStore();
  }
}
