package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.overlay.store.HiddenEntries;
import dev.starling.core.overlay.store.LeaderWriters;
import dev.starling.core.slice.Slices;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Write;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Follows the store, and brings its changes to the index, the sums and the logs of the regions.
 * Changes are found by comparing two stores, which skips their common parts.
 */
final class StoreScan {
  /** The keys that differ between two stores, and that the regions are yet to be told of. */
  private record Difference(
      CausalStore<OverlayKey, Value.Dictionary> before,
      CausalStore<OverlayKey, Value.Dictionary> after,
      Queue<OverlayKey> keys) {
    /** A removal leaves no writer behind, but each result of atomic calls replaces the tip. */
    boolean mayBeAtomic(@Nullable Write<OverlayKey, Value.Dictionary> write) {
      return write == null
          ? !before.writes(AtomicEntries.TIP).equals(after.writes(AtomicEntries.TIP))
          : LeaderWriters.includes(write.dot().replica());
    }
  }

  private record Unlogged(
      OverlayKey key, long stamp, long lastStamp, long number, boolean isAtomic) {}

  private final KeyIndex index;
  private final Slices slices;
  private final Queue<Difference> differences = new ArrayDeque<>();

  /** The changes with readers, which get them only from a stored round. In the order of writing. */
  private final NavigableSet<Unlogged> unlogged =
      new TreeSet<>(Comparator.comparingLong(Unlogged::stamp).thenComparingLong(Unlogged::number));

  private CausalStore<OverlayKey, Value.Dictionary> store;

  /** The hash at which the keys of the first store are yet to be indexed; null if all are. */
  private @Nullable Integer nextHash = 0;

  private long count;

  StoreScan(KeyIndex index, CausalStore<OverlayKey, Value.Dictionary> store, Slices slices) {
    this.slices = slices;
    this.index = index;
    this.store = store;
  }

  /**
   * Returns the store that the regions describe once the scan {@linkplain #isComplete is complete}.
   */
  CausalStore<OverlayKey, Value.Dictionary> store() {
    return store;
  }

  boolean isComplete() {
    return nextHash == null && differences.isEmpty();
  }

  boolean hasUnlogged() {
    return !unlogged.isEmpty();
  }

  /**
   * Goes on to a later store. A small difference is handled at once, also before the rest of a
   * large one. The order does not matter for sums, and the quota must include each batch of a leaf
   * before the next is judged.
   */
  void moveTo(CausalStore<OverlayKey, Value.Dictionary> next) {
    Difference difference = new Difference(store, next, new ArrayDeque<>(2));
    store.forEachDifference(next, difference.keys()::add);
    store = next;
    if (!apply(difference, new Slice(slices))) {
      differences.add(difference);
    }
  }

  void advance(Slice slice) {
    while (nextHash != null && slice.hasRoom()) {
      var writes = store.range(nextHash, Slice.SHARE);
      for (var write : writes) {
        if (!HiddenEntries.includes(write.key())) {
          index.add(write.key(), List.of());
        }
      }
      slice.spend(writes.size());
      int lastHash = writes.isEmpty() ? -1 : CausalStore.hash(writes.get(writes.size() - 1).key());
      nextHash = lastHash == -1 ? null : lastHash + 1; // Hashes ascend as unsigned numbers.
    }
    while (!differences.isEmpty() && apply(differences.element(), slice)) {
      differences.remove();
    }
  }

  /** Returns whether no key is left. */
  private boolean apply(Difference difference, Slice slice) {
    while (slice.hasRoom() && !difference.keys().isEmpty()) {
      OverlayKey key = difference.keys().remove();
      slice.spend(1);
      if (!HiddenEntries.includes(key)) {
        handleChange(key, difference);
      }
    }
    return difference.keys().isEmpty();
  }

  private void handleChange(OverlayKey key, Difference difference) {
    Write<OverlayKey, Value.Dictionary> before = difference.before().write(key);
    Write<OverlayKey, Value.Dictionary> after = difference.after().write(key);
    List<Region> regions = index.regionsOf(key);
    boolean hasReaders = false;
    for (Region region : regions) {
      region.handleChange(key, before, after);
      hasReaders |= region.log.hasReaders();
    }
    if (hasReaders) {
      unlogged.add(
          new Unlogged(
              key, stampOf(after), stampOf(before), count++, difference.mayBeAtomic(after)));
    }
    if (before == null || after == null) {
      if (store.get(key) != null) {
        index.add(key, regions);
      } else if (!hasReaders) {
        index.remove(key, regions); // With readers, it stays until its removal is stored.
      }
    }
  }

  /** Appends changes to their logs. The scan must be complete, and its store on disk. */
  void log(Slice slice) {
    while (slice.hasRoom() && !unlogged.isEmpty()) {
      Unlogged change = Objects.requireNonNull(unlogged.pollFirst());
      var write = store.write(change.key());
      List<Region> regions = index.regionsOf(change.key());
      for (Region region : regions) {
        if (region.log.hasReaders()) {
          region.log.append(change.key(), stampOf(write), change.lastStamp());
          if (change.isAtomic()) {
            region.log.markAtomic();
          }
        }
      }
      if (write == null) {
        index.remove(change.key(), regions);
      }
      slice.spend(Math.max(1, regions.size()));
    }
  }

  static long stampOf(@Nullable Write<OverlayKey, Value.Dictionary> write) {
    return write == null ? 0 : write.stamp();
  }
}
