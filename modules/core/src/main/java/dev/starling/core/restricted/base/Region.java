package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.restricted.KeyPattern;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one grant, without those of some others. All leaves with that grant share its
 * digests, its size and its log, so a change costs the same for any number of them.
 */
final class Region {
  /**
   * To merge the keys of several digests costs about this many times as much for each key as to
   * pass over it.
   */
  private static final int MERGE_COST = 8;

  /** Leaves with about as many keys ask for the same number of digests. */
  private static final int MAX_LISTS = 4;

  /** Ascending. A removed key stays until its removal is stored, if the region has readers. */
  final NavigableSet<OverlayKey> keys;

  final Set<KeyPattern> excluded;
  final ChangeLog log;

  /** Whether {@link #keys} is a view of all keys of the store, and so needs no upkeep. */
  final boolean isView;

  /** How many leaves use this region. */
  int users;

  /** Whether {@link #keys} is complete. */
  boolean isListed;

  private final KeyPattern pattern;

  /** One for each number of digests that leaves have asked for. */
  private final List<Tally> tallies = new ArrayList<>(2);

  /**
   * Creates a region without users.
   *
   * @param range a view of the keys of the store that may match
   */
  Region(
      KeyPattern pattern, Set<KeyPattern> excluded, NavigableSet<OverlayKey> range, ChangeLog log) {
    this.pattern = pattern;
    this.excluded = excluded;
    this.log = log;
    this.isView = excluded.isEmpty() && pattern.isRange();
    this.isListed = isView;
    this.keys = isView ? range : new TreeSet<>();
  }

  KeyPattern pattern() {
    return pattern;
  }

  boolean includes(OverlayKey key) {
    return pattern.matches(key)
        && (excluded.isEmpty() || excluded.stream().noneMatch(other -> other.matches(key)));
  }

  /** Returns the sums for a number of digests, or for {@link Tally#BYTES}. */
  Tally tally(int digests) {
    for (Tally tally : tallies) {
      if (tally.digests.length == digests) {
        return tally;
      }
    }
    Tally tally = new Tally(keys, digests);
    if (users > 1
        && digests >= MERGE_COST
        && tallies.stream().filter(other -> other.byDigest != null).count() < MAX_LISTS) {
      tally.byDigest = new KeysByDigest(digests);
    }
    tallies.add(tally);
    return tally;
  }

  /** Returns sets without a common key, which have at least the keys of the differing digests. */
  List<NavigableSet<OverlayKey>> keysOf(BitSet differing, int digests) {
    for (Tally tally : tallies) {
      if (tally.digests.length == digests
          && tally.isComplete()
          && tally.byDigest != null
          && differing.cardinality() * MERGE_COST <= digests) {
        return tally.byDigest.of(differing);
      }
    }
    return List.of(keys);
  }

  void add(OverlayKey key) {
    if (!isView) {
      keys.add(key);
    }
    for (Tally tally : tallies) {
      tally.handleAdded(key);
    }
  }

  void remove(OverlayKey key) {
    keys.remove(key);
    for (Tally tally : tallies) {
      tally.handleRemoved(key);
    }
  }

  /** A leaf needs digests only once, so they are kept up to date only where others may follow. */
  void handleCompared() {
    if (users == 1) {
      tallies.removeIf(tally -> tally.digests.length != Tally.BYTES);
    }
  }

  void handleChange(
      OverlayKey key,
      @Nullable Write<OverlayKey, Value.Dictionary> before,
      @Nullable Write<OverlayKey, Value.Dictionary> after) {
    long hashDifference = 0;
    for (Tally tally : tallies) {
      if (tally.digests.length == Tally.BYTES) {
        tally.handleChange(key, tally.measure(after) - tally.measure(before));
      } else {
        if (hashDifference == 0) {
          hashDifference = tally.measure(after) - tally.measure(before);
        }
        tally.handleChange(key, hashDifference);
      }
    }
  }
}
