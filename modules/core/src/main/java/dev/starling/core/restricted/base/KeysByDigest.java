package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.restricted.EntryHash;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The keys of a region that each digest covers. A vehicle that returns mostly differs in one or two
 * digests, so its comparison need not pass over all keys that the fleet has in common.
 */
final class KeysByDigest {
  /** Each key takes 40 bytes here. A larger region does without. */
  static final int MAX_KEYS = 1 << 16;

  private final int digests;
  private final Map<Integer, NavigableSet<OverlayKey>> keys = new HashMap<>();
  private int size;

  KeysByDigest(int digests) {
    this.digests = digests;
  }

  /** Returns false if there are now too many keys. */
  boolean add(OverlayKey key) {
    size += of(EntryHash.bucket(key, digests)).add(key) ? 1 : 0;
    return size <= MAX_KEYS;
  }

  void remove(OverlayKey key) {
    size -= of(EntryHash.bucket(key, digests)).remove(key) ? 1 : 0;
  }

  List<NavigableSet<OverlayKey>> of(BitSet indexes) {
    List<NavigableSet<OverlayKey>> sets = new ArrayList<>();
    indexes.stream().forEach(index -> sets.add(of(index)));
    return sets;
  }

  private NavigableSet<OverlayKey> of(int index) {
    return keys.computeIfAbsent(index, first -> new TreeSet<>());
  }
}
