package dev.starling.core.lock;

import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockEntry;
import dev.starling.core.overlay.Durability;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** This node's copy of the locks. The times of each entry run from when it was applied here. */
final class LockTable {
  static final long NANOS_PER_MILLI = 1_000_000;
  private static final int MAX_LOCK_BYTES = LockChanges.MAX_BYTES - LockChanges.MAX_SHARD_BYTES;

  private record Slot(LockEntry entry, long sinceNanos) {
    /** Rounds the times that are left up. */
    LockEntry at(Now now) {
      long passed = (now.nanos() - sinceNanos) / NANOS_PER_MILLI;
      return entry.withTimes(
          Math.max(0, entry.holdMillis() - passed), Math.max(0, entry.minMillis() - passed));
    }
  }

  private final NavigableMap<String, Slot> slots = new TreeMap<>();
  private final Durability durability;
  private long term;
  private long version;
  private int lockBytes;
  private int shardBytes;

  /** Whether the journal lacks a version, so that the next change alone would not describe it. */
  private boolean gap;

  LockTable(Durability durability) {
    this.durability = durability;
  }

  long term() {
    return term;
  }

  long version() {
    return version;
  }

  /** Locks and shards each have their own room, so that neither can crowd out the other. */
  boolean hasRoomFor(LockEntry entry) {
    return entry.shards() == null
        ? lockBytes + entry.bytes() <= MAX_LOCK_BYTES
        : shardBytes + entry.bytes() <= LockChanges.MAX_SHARD_BYTES;
  }

  /** Returns how much of their room the locks take. */
  int usedPercent() {
    return 100 * lockBytes / MAX_LOCK_BYTES;
  }

  /** Returns the entries of all locks. */
  List<LockEntry> locks(Now now) {
    return whole(now).entries().stream().filter(entry -> entry.shards() == null).toList();
  }

  /** Returns the entries of a group of shards; with an empty name, those of all groups. */
  List<LockEntry> participants(Now now, String group) {
    // Their keys continue with a tab, and the next character is the line feed.
    String start = group.isEmpty() ? "" : "\t" + group;
    return slots.subMap(start + "\t", start + "\n").values().stream()
        .map(slot -> slot.at(now))
        .toList();
  }

  /** Returns an entry with the times that are left; null if the table has none. */
  @Nullable LockEntry get(Now now, String key) {
    Slot slot = slots.get(key);
    return slot == null ? null : slot.at(now);
  }

  /**
   * Returns how long the holder of a lock may count on it by its own clock. Any other copy of the
   * entry may have run 10 % faster ever since it was written.
   */
  long validMillis(Now now, String key) {
    Slot slot = slots.get(key);
    if (slot == null) {
      return 0;
    }
    long passed = (now.nanos() - slot.sinceNanos() + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI;
    return Math.max(0, withoutMargin(slot.entry().holdMillis()) - passed);
  }

  static long withoutMargin(long millis) {
    return millis * 10 / 11;
  }

  LockChanges whole(Now now) {
    return new LockChanges(
        term, version, true, slots.values().stream().map(slot -> slot.at(now)).toList());
  }

  /** Returns the table as the journal keeps it: with the times of when each entry was applied. */
  LockChanges image() {
    return new LockChanges(term, version, true, slots.values().stream().map(Slot::entry).toList());
  }

  /** Returns whether these changes are of a term that is not over, and have no gap before them. */
  boolean accepts(LockChanges changes) {
    return changes.whole()
        ? changes.isAfter(term, version - 1)
        : changes.term() == term && changes.version() == version + 1;
  }

  void apply(Now now, LockChanges changes) {
    if (changes.whole()) {
      slots.clear();
      lockBytes = 0;
      shardBytes = 0;
    }
    term = changes.term();
    version = changes.version();
    changes.entries().forEach(entry -> put(now, entry, changes.whole()));
  }

  /**
   * Starts a lease without a maximum again. Needs no new version, since each new commander does the
   * same with all of them.
   */
  void renew(Now now, LockEntry entry) {
    if (entry.leaseMillis() > 0) {
      put(now, entry.withTimes(entry.leaseMillis(), entry.minMillis()), true);
    }
  }

  /** In a whole table an entry may have run out, and a new commander may still renew it. */
  private void put(Now now, LockEntry entry, boolean keep) {
    Slot before = slots.remove(entry.key());
    int added = before == null ? 0 : -before.entry().bytes();
    if (keep || entry.freeMillis() > 0) {
      slots.put(entry.key(), new Slot(entry, now.nanos()));
      added += entry.bytes();
    }
    if (entry.shards() == null) {
      lockBytes += added;
    } else {
      shardBytes += added;
    }
  }

  /**
   * Writes changes that were just applied to the journal.
   *
   * @param stored gets their version once it is on disk; nothing if the disk refuses it
   */
  void store(Now now, LockChanges changes, LongConsumer stored) {
    LockChanges written = gap ? whole(now) : changes;
    gap = false;
    durability.store(
        now,
        new StateJournal.Locks(written),
        new Durability.Callback() {
          @Override
          public void stored(Now then) {
            stored.accept(written.version());
          }

          @Override
          public void refused(Now then, String why) {
            gap = true;
          }
        });
  }

  /** Returns the next version, with these entries changed. */
  LockChanges next(List<LockEntry> entries) {
    return new LockChanges(term, version + 1, false, entries);
  }
}
