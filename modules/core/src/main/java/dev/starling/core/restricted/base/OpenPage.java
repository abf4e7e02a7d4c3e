package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.LongList;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * A page of a leaf's hashes that the base has yet to compare. Each leaf of a fleet can have one
 * waiting, so it keeps only a bit beside each hash: a set would take ten times the memory.
 */
final class OpenPage {
  /** The key at which the page ends; null for the last page. */
  final @Nullable OverlayKey last;

  private final LongList hashes;
  private final BitSet unmatched = new BitSet();

  /** Both ends list their keys in order, so the next match is mostly at this index. */
  private int next;

  OpenPage(FeedMessage.Page page) {
    this.last = page.last();
    this.hashes = page.hashes();
    unmatched.set(0, hashes.size());
  }

  /** Returns whether the leaf has the entry with this hash, and notes that the base has it. */
  boolean match(long hash) {
    return match(hash, next, hashes.size()) || match(hash, 0, next);
  }

  private boolean match(long hash, int from, int to) {
    for (int i = from; i < to; i++) {
      if (hashes.get(i) == hash) {
        unmatched.clear(i);
        next = i + 1;
        return true;
      }
    }
    return false;
  }

  LongList unmatched() {
    return LongList.wrap(unmatched.stream().mapToLong(hashes::get).toArray());
  }
}
