package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.restricted.Scope;
import dev.starling.crdt.CausalStore;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The keys of the store that one leaf may read and write, as regions. */
final class GrantedKeys {
  final List<Region> readable;

  private final KeyIndex index;
  private final List<Region> writable;

  /** The writable keys that count toward the named part of the quota. */
  private final List<Region> named;

  private final List<Region> all;

  GrantedKeys(KeyIndex index, Scope scope) {
    Set<Region> used = new LinkedHashSet<>();
    this.index = index;
    this.readable = index.divide(scope.readable, used);
    this.writable = index.divide(scope.writable, used);
    this.named = scope.hasBothParts() ? index.divide(scope.named, used) : List.of();
    this.all = List.copyOf(used);
  }

  void release() {
    all.forEach(index::release);
  }

  /** Goes on with the sums that a feed needs to open, and returns whether they are complete. */
  boolean prepare(int digests, CausalStore<OverlayKey, Value.Dictionary> store, Slice slice) {
    return prepare(readable, digests, store, slice)
        && prepare(writable, Tally.BYTES, store, slice)
        && prepare(named, Tally.BYTES, store, slice);
  }

  private static boolean prepare(
      List<Region> regions,
      int digests,
      CausalStore<OverlayKey, Value.Dictionary> store,
      Slice slice) {
    for (Region region : regions) {
      if (!region.isListed || !region.tally(digests).complete(store, slice)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the prepared digests of the readable keys. Call this only once. */
  long[] takeDigests(int count) {
    long[] sums = new long[count];
    for (Region region : readable) {
      long[] digests = region.tally(count).digests;
      Arrays.setAll(sums, i -> sums[i] + digests[i]);
      region.handleCompared();
    }
    return sums;
  }

  long writableBytes() {
    return bytesOf(writable);
  }

  long namedBytes() {
    return bytesOf(named);
  }

  private static long bytesOf(List<Region> regions) {
    long bytes = 0;
    for (Region region : regions) {
      bytes += region.tally(Tally.BYTES).bytes();
    }
    return bytes;
  }

  /**
   * Visits the readable keys in ascending order, for as long as the visitor returns true. It may
   * leave out keys whose digests do not differ.
   *
   * @param after null to begin with the first
   * @param last null to go on to the end
   * @return false if the visitor has ended the visit
   */
  boolean visit(
      BitSet differing,
      int digests,
      @Nullable OverlayKey after,
      @Nullable OverlayKey last,
      Predicate<OverlayKey> visitor) {
    NavigableMap<OverlayKey, NavigableSet<OverlayKey>> byNextKey = new TreeMap<>();
    for (Region region : readable) {
      region.keysOf(differing, digests).forEach(keys -> noteNext(byNextKey, keys, after));
    }
    while (!byNextKey.isEmpty() && (last == null || byNextKey.firstKey().compareTo(last) <= 0)) {
      Map.Entry<OverlayKey, NavigableSet<OverlayKey>> next = byNextKey.pollFirstEntry();
      NavigableSet<OverlayKey> keys = next.getValue();
      // A set is followed up to the next key of another, without comparing each of its keys.
      OverlayKey limit =
          byNextKey.isEmpty() || (last != null && last.compareTo(byNextKey.firstKey()) < 0)
              ? last
              : byNextKey.firstKey();
      OverlayKey end = limit == null ? keys.last() : keys.floor(limit);
      for (OverlayKey key : keys.subSet(next.getKey(), true, end, true)) {
        if (!visitor.test(key)) {
          return false;
        }
      }
      noteNext(byNextKey, keys, end);
    }
    return true;
  }

  private static void noteNext(
      Map<OverlayKey, NavigableSet<OverlayKey>> byNextKey,
      NavigableSet<OverlayKey> keys,
      @Nullable OverlayKey after) {
    if (!keys.isEmpty()) {
      OverlayKey next = after == null ? keys.first() : keys.higher(after);
      if (next != null) {
        byNextKey.put(next, keys);
      }
    }
  }
}
