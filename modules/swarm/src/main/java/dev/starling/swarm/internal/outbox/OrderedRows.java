package dev.starling.swarm.internal.outbox;

import dev.starling.core.outbox.LetterId;
import dev.starling.swarm.internal.outbox.Change.Row;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rows in the order in which they were added. Unlike with a {@code LinkedHashMap}, a reader can
 * continue behind a position, whatever has changed meanwhile. Not thread-safe.
 */
final class OrderedRows {
  private static final Comparator<Slot> BY_POSITION =
      Comparator.comparingLong(slot -> slot.position);

  private static final class Slot {
    final long position;

    /** Null once it is removed. */
    @Nullable Row row;

    Slot(long position) {
      this.position = position;
    }
  }

  private final Map<LetterId, Slot> byId = new HashMap<>();

  /** Up to a fifth of them are empty. A tree would need much more memory. */
  private final List<Slot> slots = new ArrayList<>();

  /** The slots before this index are empty. */
  private int first;

  private long lastPosition;

  int size() {
    return byId.size();
  }

  long lastPosition() {
    return lastPosition;
  }

  @Nullable Row get(LetterId id) {
    Slot slot = byId.get(id);
    return slot == null ? null : slot.row;
  }

  /** Returns the position of a row, from 1; 0 if it is absent. */
  long position(LetterId id) {
    Slot slot = byId.get(id);
    return slot == null ? 0 : slot.position;
  }

  /** Adds a row at the end, or replaces it in its position. */
  void put(Row row) {
    Slot slot = byId.get(row.letter().id());
    if (slot == null) {
      slot = new Slot(++lastPosition);
      slots.add(slot);
      byId.put(row.letter().id(), slot);
    }
    slot.row = row;
  }

  void remove(LetterId id) {
    Slot slot = byId.remove(id);
    if (slot == null) {
      return;
    }
    slot.row = null;
    if (slots.size() - size() > size() / 4) {
      slots.removeIf(each -> each.row == null);
      first = 0;
    }
    while (first < slots.size() && slots.get(first).row == null) {
      first++;
    }
  }

  Stream<Row> stream() {
    return rows(first, slots.size());
  }

  /** Returns the rows behind one position, up to and including another. */
  Stream<Row> between(long after, long last) {
    return rows(indexBehind(after), indexBehind(last));
  }

  private int indexBehind(long position) {
    return Math.abs(Collections.binarySearch(slots, new Slot(position), BY_POSITION) + 1);
  }

  private Stream<Row> rows(int from, int to) {
    return slots.subList(from, to).stream()
        .filter(slot -> slot.row != null)
        .map(slot -> Objects.requireNonNull(slot.row));
  }
}
