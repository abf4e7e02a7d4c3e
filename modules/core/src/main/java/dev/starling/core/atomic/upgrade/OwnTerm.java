package dev.starling.core.atomic.upgrade;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import org.jspecify.annotations.Nullable;

/**
 * The timestamps of this leader, from a survey until it stops ordering. It uses one only after a
 * majority has a higher reservation, and the next leader begins above that.
 */
final class OwnTerm {
  /** More timestamps than one input can use. */
  private static final long ROOM = HybridClock.stamp(100, 0);

  /**
   * The timestamps of atomic writes have these bits, which those of plain ones hardly ever have.
   */
  private static final long MARK = 0x800f;

  final long epoch;
  final Replica writer;
  final OverlayKey key;

  /** No write of an earlier term has a higher timestamp. */
  final long first;

  /** What this node had after the survey. */
  final VersionVector inherited;

  private final Value seen;
  private final long ahead;
  private long last;
  private long reserved;
  private long allowed;

  OwnTerm(
      long epoch,
      long first,
      Replica writer,
      VersionVector inherited,
      Value seen,
      long leaseNanos) {
    this.epoch = epoch;
    this.first = first;
    this.writer = writer;
    this.inherited = inherited;
    this.seen = seen;
    this.key = AtomicEntries.termKey(epoch, writer);
    this.ahead = Math.max(HybridClock.stamp(leaseNanos / 1_000_000, 0), 4 * ROOM);
    this.last = repeatStamp();
  }

  /** Returns the next timestamp that an atomic write can have, in the same millisecond. */
  static long marked(long stamp) {
    return stamp | MARK;
  }

  /** Returns whether a majority has the entry of this term. */
  boolean isOpen() {
    return allowed > first;
  }

  /** Returns whether writes may get timestamps at this time of the swarm. */
  boolean mayStamp(long time) {
    return Math.max(time, last) + ROOM < allowed;
  }

  long nextStamp(long time) {
    last = marked(Math.max(time, last + 1));
    return last;
  }

  /**
   * Returns the timestamp of a value that is written again. It is the lowest one that hides the
   * earlier terms, so that a concurrent plain write usually still wins.
   */
  long repeatStamp() {
    return marked(first + 1);
  }

  long lastStamp() {
    return last;
  }

  /** Returns the entry with a further reservation; null if none is due. */
  @Nullable Item reserve(long time) {
    if (time + ahead / 2 < reserved && last + 2 * ROOM < reserved) {
      return null;
    }
    reserved = Math.max(reserved + 1, Math.max(time + ahead, last + 4 * ROOM));
    return new Item(key, reserved, TermEntry.encode(epoch, true, 0, seen), 0, null);
  }

  /** A majority has a reservation. */
  void allow(long reservation) {
    allowed = Math.max(allowed, reservation);
  }

  /** A reservation has not reached a majority, and is due again. */
  void reserveAgain() {
    reserved = allowed;
  }

  /** Returns the last entry. It gives up the rest of the reservation. */
  Item close(long waitedMillis) {
    return new Item(key, last + 1, TermEntry.encode(epoch, false, waitedMillis, seen), 0, null);
  }
}
