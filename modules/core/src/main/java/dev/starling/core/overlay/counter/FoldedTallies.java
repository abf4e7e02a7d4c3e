package dev.starling.core.overlay.counter;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.crdt.CausalStore;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * The tallies whose shares were all folded into other ones, in 8 bytes each for all counters
 * together. A node that did not know of a fold may have {@linkplain PackedShares packed} the same
 * shares, and these rows must not count.
 */
final class FoldedTallies {
  static final String PREFIX = "\u001ff\u001f";

  /** The ids in each page, ascending. */
  private final Map<OverlayKey, long[]> pages = new HashMap<>();

  boolean contains(long id) {
    return pages.values().stream().anyMatch(ids -> Arrays.binarySearch(ids, id) >= 0);
  }

  /** Reads a page again, and returns the ids that it has gained or lost. */
  long[] update(OverlayKey page, CausalStore<OverlayKey, Value.Dictionary> store) {
    long[] before = pages.getOrDefault(page, new long[0]);
    long[] after =
        RowPage.firstColumn(RowPage.of(store.writes(page), 1)).sorted().distinct().toArray();
    pages.put(page, after);
    return LongStream.concat(missing(before, after), missing(after, before)).toArray();
  }

  private static LongStream missing(long[] ids, long[] in) {
    return Arrays.stream(ids).filter(id -> Arrays.binarySearch(in, id) < 0);
  }

  /** Returns the write that adds a tally to the first page that is not full. */
  static Map<OverlayKey, Value.Dictionary> add(
      CausalStore<OverlayKey, Value.Dictionary> store, String tally) {
    for (int number = 0; ; number++) {
      OverlayKey key = new OverlayKey(OverlayKind.ANNOTATION, PREFIX + number);
      List<RowPage> page = RowPage.of(store.writes(key), 1);
      if (RowPage.haveRoom(page)) {
        LongStream ids =
            LongStream.concat(RowPage.firstColumn(page), LongStream.of(Tally.id(tally)));
        return Map.of(
            key, Value.map(Map.of(RowPage.KEY, RowPage.toStored(ids.sorted().distinct()))));
      }
    }
  }
}
