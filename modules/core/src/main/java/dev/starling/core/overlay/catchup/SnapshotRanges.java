package dev.starling.core.overlay.catchup;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.OverlayMessage.KnownWrite;
import dev.starling.core.value.OverlayLimits;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Splits a store into ranges of key hashes, which are sent or stored one by one. */
public final class SnapshotRanges {
  private static final int MAX_WRITES = 256;

  /** A range ends after so many writes, even if all of them are left out. */
  static final int MAX_COMPARED = 16_384;

  private static final int OVERHEAD_BYTES = 48;

  private SnapshotRanges() {}

  /**
   * Returns the range that begins at a hash. Its {@code next} is the start of the following range,
   * or 0 if there is none. Writes with the same hash are always in the same range.
   *
   * @param from first hash; 0 for the first range, which is the only one with the vector of the
   *     store
   * @param maxBytes size after which no further hash is added
   */
  public static OverlayMessage.Range from(
      int from, CausalStore<OverlayKey, Value.Dictionary> store, int maxBytes) {
    List<Write<OverlayKey, Value.Dictionary>> writes = new ArrayList<>();
    long bytes = 0;
    int next = 0;
    for (Write<OverlayKey, Value.Dictionary> write : HashRange.of(from, 0).writesIn(store)) {
      boolean full = bytes > maxBytes || writes.size() >= MAX_WRITES;
      if (full && HashRange.hashOf(write) != HashRange.hashOf(writes.get(writes.size() - 1))) {
        next = (int) HashRange.hashOf(write);
        break;
      }
      writes.add(write);
      bytes += OVERHEAD_BYTES + write.key().id().length() + OverlayLimits.size(write.value());
    }
    VersionVector vector = from == 0 ? store.vector() : VersionVector.EMPTY;
    return new OverlayMessage.Range(0, vector, from, next, List.of(), writes);
  }

  /**
   * Returns the beginning of a range.
   *
   * @param held a hash is left out if this vector contains all of its writes
   * @param known selects other writes whose values the receiver does not need
   */
  static OverlayMessage.News first(
      HashRange range,
      long exchange,
      CausalStore<OverlayKey, Value.Dictionary> store,
      VersionVector held,
      Predicate<Dot> known,
      int maxBytes) {
    Contents contents = new Contents(held, known);
    int next = range.next();
    long lastHash = -1;
    for (Write<OverlayKey, Value.Dictionary> write : range.writesIn(store)) {
      long hash = HashRange.hashOf(write);
      if (hash != lastHash) {
        contents.endHash();
        if (contents.isFull(maxBytes)) {
          next = (int) hash;
          break;
        }
      }
      lastHash = hash;
      contents.sameHash.add(write);
    }
    contents.endHash();
    VersionVector vector = range.from() == 0 ? store.vector() : VersionVector.EMPTY;
    return new OverlayMessage.News(
        new OverlayMessage.Range(
            exchange, vector, range.first(), next, contents.knownWrites, contents.writes),
        new OverlayMessage.Checksum(contents.count, contents.digest));
  }

  /** Collects the writes of a range, one hash at a time. */
  private static final class Contents {
    final List<Write<OverlayKey, Value.Dictionary>> sameHash = new ArrayList<>();
    final List<KnownWrite> knownWrites = new ArrayList<>();
    final List<Write<OverlayKey, Value.Dictionary>> writes = new ArrayList<>();
    long count;
    long digest;

    private final VersionVector held;
    private final Predicate<Dot> known;
    private long bytes;

    Contents(VersionVector held, Predicate<Dot> known) {
      this.held = held;
      this.known = known;
    }

    boolean isFull(int maxBytes) {
      return bytes > maxBytes
          || knownWrites.size() + writes.size() >= MAX_WRITES
          || count >= MAX_COMPARED;
    }

    void endHash() {
      boolean allHeld = true;
      for (Write<OverlayKey, Value.Dictionary> write : sameHash) {
        count++;
        digest += HashRange.digest(write);
        allHeld &= held.contains(write.dot());
      }
      if (!allHeld) {
        sameHash.forEach(this::list);
      }
      sameHash.clear();
    }

    private void list(Write<OverlayKey, Value.Dictionary> write) {
      bytes += OVERHEAD_BYTES + write.key().id().length();
      if (held.contains(write.dot()) || known.test(write.dot())) {
        knownWrites.add(new KnownWrite(write.key(), write.dot()));
      } else {
        bytes += OverlayLimits.size(write.value());
        writes.add(write);
      }
    }
  }
}
