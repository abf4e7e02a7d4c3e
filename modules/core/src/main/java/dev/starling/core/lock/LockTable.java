package dev.starling.core.lock;

import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockEntry;
import dev.starling.core.overlay.Durability;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** This node's copy of the locks. The times of each entry run from when it was applied here. */
final class LockTable {
  static final long NANOS_PER_MILLI = 1_000_000;

  private record Slot(LockEntry entry, long sinceNanos) {
    /** Rounds the times that are left up. */
    LockEntry at(Now now) {
      long passed = (now.nanos() - sinceNanos) / NANOS_PER_MILLI;
      return entry.withTimes(
          Math.max(0, entry.holdMillis() - passed), Math.max(0, entry.minMillis() - passed));
    }
  }

  private final Map<String, Slot> slots = new TreeMap<>();
  private final Durability durability;
  private long term;
  private long version;
  private int bytes;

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

  int bytes() {
    return bytes;
  }

  /** Returns an entry with the times that are left; null if the table has none. */
  @Nullable LockEntry get(Now now, String name) {
    Slot slot = slots.get(name);
    return slot == null ? null : slot.at(now);
  }

  /**
   * Returns how long the holder of a lock may count on it by its own clock. Any other copy of the
   * entry may have run 10 % faster ever since it was written.
   */
  long validMillis(Now now, String name) {
    Slot slot = slots.get(name);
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
      bytes = 0;
    }
    term = changes.term();
    version = changes.version();
    changes.entries().forEach(entry -> put(now, entry, changes.whole()));
  }

  /** Replaces an entry without a new version. Only for what other copies need not know. */
  void renew(Now now, LockEntry entry) {
    put(now, entry, true);
  }

  /** In a whole table an entry may have run out, and a new commander may still renew it. */
  private void put(Now now, LockEntry entry, boolean keep) {
    Slot before = slots.remove(entry.name());
    bytes -= before == null ? 0 : before.entry().bytes();
    if (keep || entry.freeMillis() > 0) {
      slots.put(entry.name(), new Slot(entry, now.nanos()));
      bytes += entry.bytes();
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
