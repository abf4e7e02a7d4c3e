package dev.starling.core.atomic.leader;

import static dev.starling.core.overlay.store.StoredFields.require;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.mapping.Texts;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.MessageCheck;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.overlay.store.LeaderWriters;
import dev.starling.core.overlay.store.StoredFields;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.SharedEntry;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A finished delta, kept in hidden entries until a majority has it. Whoever reads them gets the
 * same delta, with the same dots. That delta also removes them, so a replica has one or the other.
 *
 * @param previous the writer, and the counter before the first change
 * @param stamp that of all its writes
 * @param changes of different keys. The last one replaces the tip
 * @param first the dot of its first hidden entry. Those of the others follow
 * @param slots where its entries are: first the list of changes, and then each large value
 */
record Proposal(
    Delta.Span previous, long stamp, List<Change> changes, Dot first, List<Integer> slots) {
  /** A longer list of changes takes no further call, since it holds up its connection. */
  static final long FULL_LIST_BYTES = 16 << 10;

  /** What one call may add to that, so that the list still fits the limits of a value. */
  static final long MAX_CALL_BYTES = 44 << 10;

  /** A larger value gets its own entry. This one cannot be nested too deeply for the list. */
  private static final long INLINE_BYTES = 1 << 10;

  private static final long CHANGE_BYTES = 32;
  private static final String KIND = "proposal";
  private static final Value VALUE = Value.of("value");

  /**
   * The change of one key.
   *
   * @param value null to remove it
   * @param isLarge whether the value has an entry of its own
   */
  record Change(
      OverlayKey key, List<Dot> replaced, Value.@Nullable Dictionary value, boolean isLarge) {
    /** Creates one of so many changes of a call, whose small values share the room of a list. */
    static Change of(
        OverlayKey key, List<Dot> replaced, Value.@Nullable Dictionary value, int changes) {
      boolean isLarge =
          value != null
              && (value.heapBytes() > INLINE_BYTES
                  || (changes > 1 && OverlayLimits.size(value) > FULL_LIST_BYTES / changes));
      return new Change(key, replaced, value, isLarge);
    }

    /** Returns at least what it adds to the list. */
    long listBytes() {
      long bytes = CHANGE_BYTES + Texts.utf8Length(key.id());
      for (Dot dot : replaced) {
        bytes += CHANGE_BYTES + Texts.utf8Length(dot.replica().node());
      }
      return bytes + (value == null ? 0 : OverlayLimits.size(isLarge ? restOf(value) : value));
    }
  }

  /** Returns the dot of the tip that it writes. */
  Dot last() {
    return new Dot(previous.replica(), previous.upTo() + changes.size());
  }

  Delta<OverlayKey, Value.Dictionary> toDelta() {
    List<Delta.Entry<OverlayKey, Value.Dictionary>> entries = new ArrayList<>();
    for (Change change : changes) {
      Dot dot = new Dot(previous.replica(), previous.upTo() + entries.size() + 1);
      Value.Dictionary value = change.value();
      entries.add(
          new Delta.Entry<>(
              change.key(),
              change.replaced(),
              value == null ? List.of() : List.of(new Write<>(dot, stamp, change.key(), value))));
    }
    for (int i = 0; i < slots.size(); i++) {
      entries.add(
          new Delta.Entry<>(
              AtomicEntries.slotKey(slots.get(i)), List.of(dotOfEntry(first, i)), List.of()));
    }
    return new Delta<>(
        List.of(
            new Delta.Span(
                previous.replica(), /* after= */ previous.upTo(), /* upTo= */ last().counter())),
        entries);
  }

  private static Dot dotOfEntry(Dot first, int index) {
    return new Dot(first.replica(), first.counter() + index);
  }

  /** Returns its hidden entries, in the order of their dots. */
  List<Item> toItems() {
    List<Item> items = new ArrayList<>();
    List<Value> rows = new ArrayList<>();
    boolean expires = false;
    for (Change change : changes) {
      List<Value> row = new ArrayList<>(List.of(Value.of(change.key().id()), pack(change)));
      Value.Dictionary value = change.value();
      if (value != null && change.isLarge()) {
        int slot = slots.get(items.size() + 1);
        items.add(
            item(
                slot,
                new Value.Dictionary(
                    Map.of(VALUE, Objects.requireNonNull(value.entries().get(VALUE))))));
        row.addAll(List.of(restOf(value), Value.of(slot)));
      } else if (value != null) {
        row.add(value);
      }
      expires |= value != null && SharedEntry.ttlMillis(value) > 0;
      rows.add(new Value.Sequence(row));
    }
    Value.Dictionary list =
        StoredFields.pack(
            KIND,
            Value.of(first.replica().incarnation()),
            Value.of(previous.replica().incarnation()),
            Value.of(previous.upTo()),
            new Value.Sequence(rows));
    items.addFirst(item(slots.getFirst(), expires ? aging(list) : list));
    return items;
  }

  /** The entry of a large value must not expire, so its other fields stay in the list. */
  private static Value.Dictionary restOf(Value.Dictionary large) {
    Map<Value, Value> rest = new HashMap<>(large.entries());
    rest.remove(VALUE);
    return new Value.Dictionary(rest);
  }

  /** Replicas measure the age of an entry that expires, without wall clocks where they can. */
  private static Value.Dictionary aging(Value.Dictionary list) {
    Map<Value, Value> fields = new HashMap<>(list.entries());
    fields.put(Value.of("ttl"), Value.of(SharedEntry.MAX_TTL.toMillis()));
    return new Value.Dictionary(fields);
  }

  private Item item(int slot, Value.Dictionary value) {
    return new Item(AtomicEntries.slotKey(slot), stamp, value, 0, null);
  }

  private static Value pack(Change change) {
    List<Value> dots = new ArrayList<>();
    for (Dot dot : change.replaced()) {
      dots.add(Value.of(dot.replica().node()));
      dots.add(Value.of(dot.replica().incarnation()));
      dots.add(Value.of(dot.counter()));
    }
    return new Value.Sequence(dots);
  }

  /** Returns the proposal that begins with a hidden entry; null if none does. */
  static @Nullable Proposal read(
      CausalStore<OverlayKey, Value.Dictionary> store, Write<OverlayKey, Value.Dictionary> list) {
    try {
      StoredFields fields = StoredFields.unpack(KIND, list.value());
      Replica process = list.dot().replica();
      // A process can repeat its writes under other dots, which would give another delta.
      require(fields.number() == process.incarnation());
      Replica writer = LeaderWriters.of(process.node(), fields.count());
      long after = fields.count();
      List<Integer> slots = new ArrayList<>(List.of(AtomicEntries.slotOf(list.key())));
      List<Change> changes = new ArrayList<>();
      for (StoredFields rows = fields.list(); rows.hasNext(); ) {
        changes.add(readChange(rows.list(), store, list.dot(), slots));
      }
      require(!changes.isEmpty() && changes.getLast().key().equals(AtomicEntries.TIP));
      require(changes.getLast().value() != null);
      require(changes.stream().map(Change::key).distinct().count() == changes.size());
      return new Proposal(
          new Delta.Span(writer, after, after), list.stamp(), changes, list.dot(), slots);
    } catch (IllegalArgumentException | ArithmeticException malformed) {
      return null;
    }
  }

  private static Change readChange(
      StoredFields row,
      CausalStore<OverlayKey, Value.Dictionary> store,
      Dot first,
      List<Integer> slots) {
    OverlayKey key = new OverlayKey(OverlayKind.ANNOTATION, row.text());
    OverlayLimits.checkId(key.id());
    List<Dot> replaced = new ArrayList<>();
    for (StoredFields dots = row.list(); dots.hasNext(); ) {
      replaced.add(new Dot(Replica.of(dots.text(), dots.number()), dots.count()));
    }
    Value.Dictionary value = row.hasNext() ? row.next(Value.Dictionary.class) : null;
    boolean isLarge = row.hasNext();
    if (value != null && isLarge) {
      Dot dot = dotOfEntry(first, slots.size());
      slots.add(Math.toIntExact(row.count()));
      Map<Value, Value> fields = new HashMap<>(value.entries());
      fields.putAll(
          store.writes(AtomicEntries.slotKey(slots.getLast())).stream()
              .filter(write -> write.dot().equals(dot))
              .findAny()
              .orElseThrow(IllegalArgumentException::new)
              .value()
              .entries());
      value = new Value.Dictionary(fields);
      OverlayLimits.DEFAULT.checkValue(value);
    }
    require(AtomicEntries.isProposable(key) || MessageCheck.isEntryOfMap(key, value));
    return new Change(key, replaced, value, isLarge);
  }
}
