package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.restricted.Scope;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the keys of a scope, and the feeds of a key, without looking at all of them. */
final class KeyIndex {
  private final NavigableSet<OverlayKey> keys = new TreeSet<>();
  private final Map<OverlayKey, Set<ServedFeed>> byPrefix = new HashMap<>();

  /** The lengths of the prefixes that are or were in use. */
  private final BitSet lengths = new BitSet();

  void add(OverlayKey key) {
    keys.add(key);
  }

  void remove(OverlayKey key) {
    keys.remove(key);
  }

  void watch(ServedFeed feed) {
    for (OverlayKey prefix : feed.scope.prefixes) {
      byPrefix.computeIfAbsent(prefix, none -> new LinkedHashSet<>()).add(feed);
      lengths.set(prefix.id().length());
    }
  }

  void unwatch(ServedFeed feed) {
    for (OverlayKey prefix : feed.scope.prefixes) {
      byPrefix.computeIfPresent(
          prefix, (same, feeds) -> feeds.remove(feed) && feeds.isEmpty() ? null : feeds);
    }
  }

  /** Returns the feeds of the leaves that may read a key. */
  List<ServedFeed> readers(OverlayKey key) {
    List<ServedFeed> readers = new ArrayList<>();
    for (int length = lengths.previousSetBit(key.id().length());
        length >= 0;
        length = lengths.previousSetBit(length - 1)) {
      OverlayKey prefix = new OverlayKey(key.kind(), key.id().substring(0, length));
      for (ServedFeed feed : byPrefix.getOrDefault(prefix, Set.of())) {
        if (feed.scope.mayRead(key)) {
          readers.add(feed);
        }
      }
    }
    return readers;
  }

  /**
   * Visits the readable keys in ascending order, for as long as the visitor returns true.
   *
   * @param after null to begin with the first
   * @param last null to go on to the end
   */
  void visit(
      Scope scope,
      @Nullable OverlayKey after,
      @Nullable OverlayKey last,
      Predicate<OverlayKey> visitor) {
    for (OverlayKey prefix : scope.prefixes) {
      for (OverlayKey key :
          after == null || after.compareTo(prefix) < 0
              ? keys.tailSet(prefix, true)
              : keys.tailSet(after, false)) {
        if (!Scope.startsWith(key, prefix) || (last != null && key.compareTo(last) > 0)) {
          break;
        } else if (scope.mayRead(key) && !visitor.test(key)) {
          return;
        }
      }
    }
  }
}
