package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.crdt.Delta;
import java.util.stream.LongStream;

/**
 * The keys that were removed last, of which the store keeps no trace. It has only their hash codes,
 * and answers in doubt that a key was removed.
 */
final class Removals {
  static final int MAX = 16_384;

  /** A ring. Empty until somebody takes a {@link #position}. */
  private int[] hashes = new int[0];

  private long count;

  long position() {
    if (hashes.length == 0) {
      hashes = new int[MAX];
    }
    return count;
  }

  void add(Delta<OverlayKey, Value.Dictionary> own) {
    add(own, false);
  }

  void addReceived(Delta<OverlayKey, Value.Dictionary> applied) {
    add(applied, true);
  }

  private void add(Delta<OverlayKey, Value.Dictionary> applied, boolean received) {
    if (hashes.length > 0) {
      for (Delta.Entry<OverlayKey, Value.Dictionary> entry : applied.entries()) {
        if (entry.writes().isEmpty() && !AtomicEntries.includes(entry.key())) {
          hashes[(int) (count++ % MAX)] = hash(entry.key(), received);
        }
      }
    }
  }

  /** A snapshot does not tell which keys were written and removed before it. */
  void addUnknown() {
    count += MAX + 1;
  }

  boolean mayInclude(OverlayKey key, long sincePosition) {
    return mayHaveReceived(key, sincePosition) || mayInclude(hash(key, false), sincePosition);
  }

  boolean mayHaveReceived(OverlayKey key, long sincePosition) {
    return mayInclude(hash(key, true), sincePosition);
  }

  private static int hash(OverlayKey key, boolean received) {
    return key.hashCode() << 1 | (received ? 1 : 0);
  }

  private boolean mayInclude(int hash, long sincePosition) {
    return count - sincePosition > MAX
        || LongStream.range(sincePosition, count).anyMatch(at -> hashes[(int) (at % MAX)] == hash);
  }
}
