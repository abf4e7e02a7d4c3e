package dev.starling.core.restricted.leaf;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.restricted.Notes;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A write of this leaf that no base has confirmed. Its value is that of its key in the store, so it
 * is a removal if the key has none, also after the value has expired.
 *
 * @param stamp in the time of the base; by the leaf's own clock while it is undated
 * @param floor while it is undated, the timestamp of the value that it replaces, or 0; then {@link
 *     #NONE} or {@link #NEW}
 * @param neededBytes while it is delayed, the room that it needs
 * @param madeNanos when this process has made it; null after a restart
 */
record Unconfirmed(
    OverlayKey key,
    long series,
    long number,
    long stamp,
    long floor,
    long neededBytes,
    @Nullable Long madeNanos) {
  static final long NONE = -1;

  /** The floor of a dated write while it {@link #isNew}. */
  static final long NEW = -2;

  static Unconfirmed of(Write<OverlayKey, Value.Dictionary> note) {
    List<Value> fields = Notes.fields(note.value());
    return new Unconfirmed(
        new OverlayKey(OverlayKind.valueOf(Notes.text(fields, 0)), Notes.text(fields, 1)),
        Notes.number(fields, 2),
        Notes.number(fields, 3),
        note.stamp(),
        Notes.number(fields, 4),
        Notes.number(fields, 5),
        fields.size() > 6 ? Long.valueOf(Notes.number(fields, 6)) : null);
  }

  /** Returns the writes that a store has notes of. */
  static List<Unconfirmed> allIn(CausalStore<OverlayKey, Value.Dictionary> store) {
    List<Unconfirmed> all = new ArrayList<>();
    store.forEach(write -> {
      if (Notes.UNCONFIRMED.includes(write.key())) {
        all.add(of(write));
      }
    });
    return all;
  }

  OverlayKey noteKey() {
    return Notes.UNCONFIRMED.key(key.kind().name() + key.id());
  }

  Item toNote() {
    List<Value> fields =
        new ArrayList<>(
            List.of(
                Value.of(key.kind().name()),
                Value.of(key.id()),
                Value.of(series),
                Value.of(number),
                Value.of(floor),
                Value.of(neededBytes)));
    if (madeNanos != null) {
      fields.add(Value.of(madeNanos.longValue()));
    }
    return Notes.item(noteKey(), stamp, fields);
  }

  boolean isDated() {
    return floor < 0;
  }

  /** Returns whether this leaf has created the key since its last feed, so that no base knows. */
  boolean isNew() {
    return floor == 0 || floor == NEW;
  }

  /** Returns the floor of a write that replaces this one. */
  long floorOfNext() {
    return isDated() ? stamp : floor;
  }

  Unconfirmed withFloor(long next) {
    return new Unconfirmed(key, series, number, stamp, next, neededBytes, madeNanos);
  }

  boolean isDelayed() {
    return neededBytes != NONE;
  }

  /** Returns this write with its time on the clock of the base. */
  Unconfirmed dated(long millis) {
    long above =
        Math.max(
            HybridClock.stamp(Math.max(0, millis), 0), Math.min(floor + 1, HybridClock.MAX_STAMP));
    return new Unconfirmed(key, series, number, above, NONE, neededBytes, null);
  }

  /** The monotonic clock of another process means nothing. */
  Unconfirmed afterRestart() {
    return new Unconfirmed(key, series, number, stamp, floor, neededBytes, null);
  }

  Unconfirmed delayed(long bytes) {
    return new Unconfirmed(key, series, number, stamp, floor, bytes, madeNanos);
  }

  /** Returns this write as a new one, which is not delayed. */
  Unconfirmed numbered(long newSeries, long newNumber) {
    return new Unconfirmed(key, newSeries, newNumber, stamp, floor, NONE, madeNanos);
  }
}
