package dev.starling.core.restricted.leaf;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.FeedMessage.Mark;
import dev.starling.core.message.NameHash;
import dev.starling.core.restricted.Notes;
import dev.starling.crdt.CausalStore;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the round of a base that has last changed or removed each key of a leaf. A base that
 * has this round knows at least as much about the key as the leaf does.
 *
 * <p>Keys without an entry depend on the <b>floor</b>, which has one round for each process.
 * Forgetting an entry raises the floor, so it can put more keys in doubt, but never fewer.
 *
 * <p>A note takes far more memory than an entry, so each note holds {@value #PER_NOTE} entries, as
 * text. An entry names its key by a hash.
 *
 * <p>A key such as a position changes in nearly each round, and its note would add half to what the
 * leaf writes to its card. So its entry is stored as <b>open</b>, which stands for the leaf's mark
 * of the process. After a restart, that is a few rounds too late at worst.
 */
final class KeyRounds {
  static final int PER_NOTE = 16;

  /** Up to this many entries beyond twice the size of the store are kept, for removed keys. */
  static final int SPARE_ENTRIES = 4_096;

  /** A store that is nearly full keeps only this many entries, to leave its room to the values. */
  static final int CRAMPED_ENTRIES = 128;

  /**
   * In place of the timestamp of a removed value: the key has a value, and another base may have an
   * earlier one.
   */
  static final long HIDES = -1;

  /** An entry is open from this many changes in a streak on. */
  private static final int OPEN_CHANGES = 3;

  /** A streak ends after this many changes of other keys. */
  private static final int STREAK_GAP = 16;

  /** The round of an open entry in its note. */
  private static final long OPEN = 0;

  private static final int RADIX = Character.MAX_RADIX;
  private static final OverlayKey FLOOR = Notes.MARKS.part("floor");

  /** No base has this round. It stands for a floor of too many processes. */
  private static final Mark UNKNOWN = new Mark("", 0, 1);

  /**
   * What is known of one key.
   *
   * @param hash boxed once, since it is the key of two maps
   * @param name the hash as text, which each change of a key in the same note needs again
   * @param removedStamp the timestamp of the value that this leaf has removed; otherwise 0 or
   *     {@link #HIDES}
   */
  private record Entry(Long hash, String name, Mark mark, long removedStamp) {
    Entry(Long hash, Mark mark, long removedStamp) {
      this(hash, Long.toUnsignedString(hash, RADIX), mark, removedStamp);
    }

    Entry with(Mark next, long stamp) {
      return new Entry(hash, name, next, stamp);
    }
  }

  /** How often a key has changed lately, and the value of {@link #puts} at its last change. */
  private record Streak(int changes, long lastPut) {
    boolean isOpen() {
      return changes >= OPEN_CHANGES;
    }
  }

  private final Map<Long, Streak> streaks = new HashMap<>();
  private final List<Entry> entries = new ArrayList<>();
  private final Map<Long, Integer> indexByHash = new HashMap<>();
  private final List<Mark> floor = new ArrayList<>();
  private final BitSet changedNotes = new BitSet();
  private boolean floorChanged;
  private long puts;

  /** Reads the notes of a store that has these marks. */
  KeyRounds(CausalStore<OverlayKey, Value.Dictionary> store, List<Mark> marks) {
    Notes.fields(store.get(FLOOR)).forEach(row -> floor.add(markOf(Notes.elements(row))));
    for (int note = 0; store.get(noteKey(note)) != null; note++) {
      Notes.fields(store.get(noteKey(note))).forEach(row -> read(Notes.elements(row), marks));
    }
    changedNotes.clear();
  }

  private static OverlayKey noteKey(int note) {
    return Notes.MARKS.part(Integer.toString(note));
  }

  private static Mark markOf(List<Value> row) {
    return new Mark(Notes.text(row, 0), Notes.number(row, 1), Notes.number(row, 2));
  }

  private static Value row(Mark process, Value last) {
    return Value.list(Value.of(process.node()), Value.of(process.creation()), last);
  }

  private static Mark withRound(Mark process, long round) {
    return new Mark(process.node(), process.creation(), round);
  }

  private void read(List<Value> row, List<Mark> marks) {
    Mark process = markOf(row);
    for (String entry : Notes.text(row, 2).split(" ", -1)) {
      String[] numbers = entry.split(",", -1);
      long hash = Long.parseUnsignedLong(numbers[0], RADIX);
      Mark mark = withRound(process, Long.parseLong(numbers[1], RADIX));
      if (mark.round() == OPEN) {
        mark = marks.stream().filter(process::isOfSameProcess).findFirst().orElse(UNKNOWN);
        streaks.put(hash, new Streak(OPEN_CHANGES, 0));
      }
      put(new Entry(hash, mark, numbers.length > 2 ? Long.parseLong(numbers[2], RADIX) : 0));
    }
  }

  private static long hash(OverlayKey key) {
    return NameHash.of(key.kind().name().concat(key.id()));
  }

  private @Nullable Entry find(OverlayKey key) {
    Integer index = indexByHash.get(hash(key));
    return index == null ? null : entries.get(index);
  }

  /** Returns whether a base has all rounds on which the leaf's state of a key depends. */
  boolean isKnown(OverlayKey key, Predicate<Mark> baseHas) {
    Entry entry = find(key);
    return entry == null ? floor.stream().allMatch(baseHas) : baseHas.test(entry.mark());
  }

  /**
   * Returns the timestamp of the value that this leaf has removed from a key; otherwise 0 or {@link
   * #HIDES}.
   */
  long removedStamp(OverlayKey key) {
    Entry entry = find(key);
    return entry == null ? 0 : entry.removedStamp();
  }

  /**
   * Notes that a round has changed a key.
   *
   * @param removedStamp the timestamp of the value that this leaf has removed; otherwise 0 or
   *     {@link #HIDES}
   */
  void put(OverlayKey key, Mark mark, long removedStamp) {
    Long hash = hash(key);
    Integer index = indexByHash.get(hash);
    Entry entry =
        index == null
            ? new Entry(hash, mark, removedStamp)
            : entries.get(index).with(mark, removedStamp);
    Streak streak = streaks.get(entry.hash());
    int changes =
        index != null && streak != null && differsOnlyInRound(entries.get(index), entry)
            ? streak.changes() + 1
            : 1;
    streaks.put(entry.hash(), new Streak(Math.min(OPEN_CHANGES, changes), ++puts));
    if (index != null && changes > OPEN_CHANGES) {
      entries.set(index, entry);
    } else {
      put(entry);
    }
  }

  private static boolean differsOnlyInRound(Entry a, Entry b) {
    return a.mark().isOfSameProcess(b.mark()) && a.removedStamp() == b.removedStamp();
  }

  private void put(Entry entry) {
    int index = indexByHash.computeIfAbsent(entry.hash(), none -> entries.size());
    if (index == entries.size()) {
      entries.add(entry);
    } else {
      entries.set(index, entry);
    }
    changedNotes.set(index / PER_NOTE);
  }

  /** Lets the keys without an entry depend on a round, too. */
  void raiseFloor(Mark mark) {
    if (!isCovered(mark, floor)) {
      floor.removeIf(mark::isOfSameProcess);
      floor.add(mark);
      floorChanged = true;
    }
    if (floor.size() > FeedMessage.MAX_ASKED) {
      reset(List.of(UNKNOWN), entries);
    }
  }

  /** Lets all keys depend on the same rounds. */
  void reset(List<Mark> marks) {
    reset(marks, List.of());
  }

  private void reset(List<Mark> nextFloor, List<Entry> nextEntries) {
    List<Entry> kept = List.copyOf(nextEntries);
    changedNotes.set(0, (entries.size() + PER_NOTE - 1) / PER_NOTE);
    entries.clear();
    indexByHash.clear();
    kept.forEach(this::put);
    floorChanged |= !floor.equals(nextFloor);
    floor.clear();
    floor.addAll(nextFloor);
  }

  /** Puts a later round in the place of others. It must include all that the leaf has from them. */
  void replace(Predicate<Mark> which, Mark later) {
    for (Entry entry : List.copyOf(entries)) {
      if (which.test(entry.mark())) {
        put(entry.with(later, entry.removedStamp()));
      }
    }
    if (floor.removeIf(which)) {
      floorChanged = true;
      raiseFloor(later);
    }
  }

  /** Returns the last round of each process on which any key depends. */
  List<Mark> processes() {
    Map<Mark, Long> rounds = new LinkedHashMap<>();
    floor.forEach(mark -> rounds.merge(withRound(mark, 0), mark.round(), Math::max));
    entries.forEach(it -> rounds.merge(withRound(it.mark(), 0), it.mark().round(), Math::max));
    return rounds.entrySet().stream().map(it -> withRound(it.getKey(), it.getValue())).toList();
  }

  /**
   * Keeps the number of entries within its bounds.
   *
   * @param isCramped whether the store is nearly full
   */
  void trim(CausalStore<OverlayKey, Value.Dictionary> store, boolean isCramped) {
    if (isCramped && entries.size() > CRAMPED_ENTRIES) {
      forgetOldest(entry -> true, CRAMPED_ENTRIES / 2);
    } else if (entries.size() > 2L * store.size() + SPARE_ENTRIES) {
      Set<Long> present = new HashSet<>();
      store.forEachKey(key -> present.add(hash(key)));
      forgetOldest(entry -> !present.contains(entry.hash()), SPARE_ENTRIES / 2);
    }
  }

  /** The rounds of different processes have no order, so each keeps its last ones in turn. */
  private void forgetOldest(Predicate<Entry> which, int keep) {
    Map<Mark, Integer> counts = new HashMap<>();
    Map<Long, Integer> ages = new HashMap<>();
    List<Entry> candidates = new ArrayList<>(entries.stream().filter(which).toList());
    candidates.sort(Comparator.comparingLong(entry -> -entry.mark().round()));
    candidates.forEach(
        it -> ages.put(it.hash(), counts.merge(withRound(it.mark(), 0), 1, Integer::sum)));
    candidates.sort(Comparator.comparing(entry -> ages.getOrDefault(entry.hash(), 0)));
    Set<Entry> forgotten = new HashSet<>();
    for (Entry entry : candidates.subList(Math.min(keep, candidates.size()), candidates.size())) {
      forgotten.add(entry);
      raiseFloor(entry.mark());
    }
    reset(List.copyOf(floor), entries.stream().filter(it -> !forgotten.contains(it)).toList());
  }

  /** Ends the streaks of keys that have come to rest, or whose round no mark stands for. */
  private void endStreaks(List<Mark> marks) {
    for (var each = streaks.entrySet().iterator(); each.hasNext(); ) {
      Map.Entry<Long, Streak> streak = each.next();
      Integer index = indexByHash.get(streak.getKey());
      if (index == null) {
        each.remove();
      } else if (puts - streak.getValue().lastPut() > STREAK_GAP
          || (streak.getValue().isOpen() && !isCovered(entries.get(index).mark(), marks))) {
        if (streak.getValue().isOpen()) {
          changedNotes.set(index / PER_NOTE);
        }
        each.remove();
      }
    }
  }

  /** Returns whether some marks include that round of its process, or a later one. */
  static boolean isCovered(Mark mark, List<Mark> marks) {
    return marks.stream().anyMatch(it -> it.isOfSameProcess(mark) && it.round() >= mark.round());
  }

  /**
   * Hands over the notes that have changed since the last call.
   *
   * @param marks the marks that are stored with them
   */
  void takeChanges(List<Mark> marks, Consumer<Item> change) {
    endStreaks(marks);
    if (floorChanged) {
      change.accept(note(FLOOR, floor.stream().map(it -> row(it, Value.of(it.round()))).toList()));
    }
    changedNotes.stream().forEach(note -> change.accept(note(noteKey(note), rowsOf(note))));
    floorChanged = false;
    changedNotes.clear();
  }

  private static Item note(OverlayKey key, List<Value> rows) {
    return rows.isEmpty() ? Item.removal(key, 0) : Notes.item(key, 0, rows);
  }

  /** Returns one row for each process, with its entries as {@code hash,round[,stamp]}. */
  private List<Value> rowsOf(int note) {
    Map<Mark, StringBuilder> texts = new LinkedHashMap<>();
    Mark process = withRound(UNKNOWN, 0);
    for (int i = note * PER_NOTE; i < Math.min(entries.size(), (note + 1) * PER_NOTE); i++) {
      Entry entry = entries.get(i);
      Streak streak = streaks.get(entry.hash());
      long round = streak != null && streak.isOpen() ? OPEN : entry.mark().round();
      process = entry.mark().isOfSameProcess(process) ? process : withRound(entry.mark(), 0);
      StringBuilder text = texts.computeIfAbsent(process, none -> new StringBuilder(20 * PER_NOTE));
      text.append(text.isEmpty() ? "" : " ")
          .append(entry.name())
          .append(',')
          .append(Long.toString(round, RADIX));
      if (entry.removedStamp() != 0) {
        text.append(',').append(Long.toString(entry.removedStamp(), RADIX));
      }
    }
    List<Value> rows = new ArrayList<>(texts.size());
    texts.forEach((each, text) -> rows.add(row(each, Value.of(text.toString()))));
    return rows;
  }
}
