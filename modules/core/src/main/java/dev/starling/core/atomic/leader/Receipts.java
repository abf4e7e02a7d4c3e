package dev.starling.core.atomic.leader;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.crdt.Write;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;

/**
 * The open writes of one process that leaders have applied. They are a hidden entry, which changes
 * in the same delta as the keys. So a leader that has such a write also knows that it has.
 */
final class Receipts {
  private static final byte FORMAT = 1;
  private static final Value FIELD = Value.of("receipts");
  private static final int HEAD_BYTES = 1 + 4 * Long.BYTES;

  final OverlayKey key;
  private final long session;

  /** Bit 0 stands for this write. */
  private long first;

  private BitSet applied = new BitSet();

  /** Any other write before this one was perhaps applied, and perhaps overwritten unseen. */
  private long unsureBelow;

  Receipts(String node, long session) {
    this.key = AtomicEntries.receiptsKey(node);
    this.session = session;
  }

  void forgetBefore(long oldest) {
    if (oldest > first) {
      int gone = (int) Math.min(oldest - first, applied.length());
      applied = applied.get(gone, applied.length());
      first = oldest;
    }
  }

  boolean isEmpty() {
    return applied.isEmpty() && unsureBelow <= first;
  }

  boolean has(long id) {
    return isInRange(id) && applied.get((int) (id - first));
  }

  boolean isUnsure(long id) {
    return id < unsureBelow;
  }

  void set(long id, boolean isApplied) {
    if (isInRange(id)) {
      applied.set((int) (id - first), isApplied);
    }
  }

  private boolean isInRange(long id) {
    return id >= first && id - first < AtomicMessage.MAX_OPEN_WRITES;
  }

  /**
   * Takes over the receipts of earlier terms. A write counts only if the last term has made it, and
   * this one has begun with it. Otherwise a term may have changed the key without seeing it.
   */
  void inherit(OwnTerm term, List<Write<OverlayKey, Value.Dictionary>> writes) {
    for (Write<OverlayKey, Value.Dictionary> write : writes) {
      boolean before = term.inherited.contains(write.dot());
      if ((before || !write.dot().replica().equals(term.writer))
          && write.value().entries().get(FIELD) instanceof Value.Bytes bytes
          && bytes.length() >= HEAD_BYTES) {
        ByteBuffer in = ByteBuffer.wrap(bytes.toByteArray());
        if (in.get() == FORMAT && in.getLong() == session) {
          boolean counts = in.getLong() == term.epoch - 1 && before;
          long base = in.getLong();
          unsureBelow = Math.max(unsureBelow, in.getLong());
          BitSet theirs = BitSet.valueOf(in);
          if (counts) {
            theirs.stream().forEach(bit -> set(base + bit, true));
          } else {
            unsureBelow = Math.max(unsureBelow, base + theirs.length());
          }
        }
      }
    }
  }

  Item toItem(OwnTerm term) {
    byte[] bits = applied.toByteArray();
    ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + bits.length).put(FORMAT);
    out.putLong(session).putLong(term.epoch).putLong(first).putLong(unsureBelow).put(bits);
    Value.Dictionary value = Value.map(List.of(FIELD), List.of(new Value.Bytes(out.array())));
    return new Item(key, term.lastStamp(), value, 0, null);
  }
}
