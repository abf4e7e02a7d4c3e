package dev.starling.core.restricted.leaf;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.FeedMessage.Mark;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.Timed;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.Notes;
import dev.starling.crdt.CausalStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The store of a restricted leaf, with its unconfirmed writes and its marks. Changes collect until
 * {@link #flush}, and are stored together. The fields mirror the notes, and {@link #load} restores
 * them if the disk refuses a change.
 */
final class LeafStore implements Timed {
  /** A confirmation that a power cut takes only causes a repeat, so it needs no sync of its own. */
  private static final long LAZY_NANOS = Duration.ofMinutes(1).toNanos();

  /** The base's time when it has fed the leaf follows a mark, and then {@link #beganMillis}. */
  private static final int BEGAN_FIELD = 4;

  private static final int MAX_UNANSWERED = 4_096;

  /** The writes to send, and those that wait for room, by number. */
  final NavigableMap<Long, Unconfirmed> ready = new TreeMap<>();

  final NavigableMap<Long, Unconfirmed> delayed = new TreeMap<>();

  private final FeedParts parts;
  private final long series;
  private final Runnable reloaded;
  private final Map<OverlayKey, Unconfirmed> byKey = new HashMap<>();
  private final Map<OverlayKey, Item> changes = new LinkedHashMap<>();

  /** With the base's time when each has last fed this leaf. */
  private final Map<Mark, Long> marks = new LinkedHashMap<>();

  /** The keys with a write that some base may have applied without a confirmation arriving. */
  private final Set<OverlayKey> unanswered = new HashSet<>();

  private KeyRounds rounds;
  private long beganMillis;
  private long offsetMillis;
  private long number;
  private long loads;
  private @Nullable Long lazyNanos;
  private long lazinessNanos = LAZY_NANOS;
  private boolean hasData;

  /**
   * Reads the notes of the store.
   *
   * @param reloaded runs when the disk has refused changes, and the fields have gone back
   */
  LeafStore(FeedParts parts, long series, Runnable reloaded) {
    this.parts = parts;
    this.series = series;
    this.reloaded = reloaded;
    load();
  }

  void load() {
    loads++;
    lazyNanos = null;
    List.of(ready, delayed, byKey, changes, marks).forEach(Map::clear);
    Unconfirmed.allIn(parts.store())
        .forEach(write -> index(isOfThisProcess(write) ? write : write.afterRestart()));
    List<Value> fields = Notes.fields(parts.store().get(Notes.MARKS.key()));
    offsetMillis = Notes.number(fields, 0);
    for (List<Value> row : fields.stream().skip(1).map(Notes::elements).toList()) {
      marks.put(
          new Mark(Notes.text(row, 0), Notes.number(row, 1), Notes.number(row, 2)),
          Notes.number(row, 3));
    }
    handleUnanswered(allUnconfirmed().stream().filter(write -> !write.isNew()).toList());
    List<Value> first = Notes.elements(fields.size() > 1 ? fields.get(1) : null);
    beganMillis = Notes.number(first, BEGAN_FIELD);
    rounds = new KeyRounds(parts.store(), marks());
    if (first.size() <= BEGAN_FIELD) {
      // A release without these notes has fed the store last, so any that are left are outdated.
      rounds.reset(marks());
    }
  }

  /** Changes of the result are stored with the next flush. */
  KeyRounds rounds() {
    return rounds;
  }

  /** A base may have these writes, and the leaf will not learn in which round. */
  void handleUnanswered(List<Unconfirmed> writes) {
    writes.stream()
        .limit(MAX_UNANSWERED - (long) unanswered.size())
        .forEach(write -> unanswered.add(write.key()));
  }

  boolean mayBeUnanswered(OverlayKey key) {
    return unanswered.size() == MAX_UNANSWERED || unanswered.contains(key);
  }

  void forgetUnanswered() {
    unanswered.clear();
  }

  /** Returns {@link FeedMessage.Open#beganMillis}. */
  long beganMillis() {
    return beganMillis;
  }

  /** Returns whether that has changed anything. It is stored with the marks, so it needs one. */
  boolean setBeganMillis(long millis) {
    boolean changes = millis != beganMillis && !marks.isEmpty();
    if (changes) {
      beganMillis = millis;
      changeMarks();
    }
    return changes;
  }

  /** Returns whether the program can see the result of a whole comparison of this process. */
  boolean hasData() {
    return hasData;
  }

  /** The program sees fed values only when they are stored. After a refusal, a new feed begins. */
  void handleCompared(Now now) {
    parts
        .durability()
        .afterAll(
            now,
            new Durability.Callback() {
              @Override
              public void stored(Now at) {
                hasData = true;
              }

              @Override
              public void refused(Now at, String why) {}
            });
  }

  @Nullable Unconfirmed unconfirmed(OverlayKey key) {
    return byKey.get(key);
  }

  List<Unconfirmed> allUnconfirmed() {
    return Stream.concat(ready.values().stream(), delayed.values().stream()).toList();
  }

  boolean isOfThisProcess(Unconfirmed write) {
    return write.series() == series;
  }

  long lastNumber() {
    return number;
  }

  /** Returns a write under the next number. */
  Unconfirmed numbered(Unconfirmed write) {
    return write.numbered(series, ++number);
  }

  /** Has the value of a key sent with a timestamp, or its absence. */
  void send(OverlayKey key, long stamp) {
    put(new Unconfirmed(key, series, ++number, stamp, Unconfirmed.NONE, Unconfirmed.NONE, null));
  }

  void put(Unconfirmed write) {
    index(write);
    change(write.toNote());
  }

  /** Follows a write whose note the caller has staged. */
  void index(Unconfirmed write) {
    unindex(byKey.put(write.key(), write));
    (write.isDelayed() ? delayed : ready).put(write.number(), write);
    changes.remove(write.noteKey());
    number = Math.max(number, write.number());
  }

  void remove(Unconfirmed write) {
    unindex(byKey.remove(write.key()));
    change(Item.removal(write.noteKey(), 0));
  }

  private void unindex(@Nullable Unconfirmed write) {
    if (write != null) {
      (write.isDelayed() ? delayed : ready).remove(write.number());
    }
  }

  /** Adds a change. One of a value must be flushed in the same input. */
  void change(Item item) {
    changes.put(item.key(), item);
  }

  List<Mark> marks() {
    return List.copyOf(marks.keySet());
  }

  /** Returns how far the base's clock was ahead of this node's when it has last fed it. */
  long offsetMillis() {
    return offsetMillis;
  }

  /**
   * Returns when the last of the processes that a filter accepts has fed this leaf; 0 if none has.
   */
  long fedMillis(Predicate<Mark> which) {
    return marks.entrySet().stream()
        .filter(mark -> which.test(mark.getKey()))
        .mapToLong(Map.Entry::getValue)
        .max()
        .orElse(0);
  }

  /**
   * Notes that the store now depends on a round of a base.
   *
   * @param alone whether that round includes the data of all other marks
   */
  void mark(Now now, Mark mark, boolean alone, long baseMillis) {
    marks.keySet().removeIf(old -> alone || old.isOfSameProcess(mark));
    if (marks.size() == FeedMessage.MAX_MARKS) {
      marks.remove(marks().get(marks.size() - 1));
    }
    marks.put(mark, baseMillis);
    offsetMillis = baseMillis - now.epochMillis();
    changeMarks();
  }

  private void changeMarks() {
    List<Value> fields = new ArrayList<>(List.of(Value.of(offsetMillis)));
    marks.forEach((each, millis) ->
        fields.add(
            Value.list(
                Value.of(each.node()),
                Value.of(each.creation()),
                Value.of(each.round()),
                Value.of(millis.longValue()),
                Value.of(beganMillis))));
    change(Notes.item(Notes.MARKS.key(), 0, fields));
  }

  /** Copies the values of keys to a file from which an operator can restore them. */
  void setAside(Collection<OverlayKey> keys) {
    var aside =
        new CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary>(parts.store().vector());
    keys.forEach(key -> parts.store().writes(key).forEach(aside::add));
    if (aside.size() > 0) {
      parts.durability().storeAside(new StateJournal.Superseded(aside.toStore()));
    }
  }

  /** Tells an operator what {@link #setAside} has done with values. */
  String describeAside(String remedy) {
    return parts.durability().hasJournal()
        ? "are set aside, and " + remedy
        : "are lost, because this leaf has no data directory";
  }

  /** Returns the key up to which an interrupted comparison has come; null if there is none. */
  @Nullable OverlayKey comparedKey() {
    List<Value> fields = Notes.fields(parts.store().get(Notes.COMPARED.key()));
    return fields.isEmpty()
        ? null
        : new OverlayKey(OverlayKind.valueOf(Notes.text(fields, 0)), Notes.text(fields, 1));
  }

  void setComparedKey(@Nullable OverlayKey key) {
    OverlayKey note = Notes.COMPARED.key();
    change(
        key == null
            ? Item.removal(note, 0)
            : Notes.item(note, 0, List.of(Value.of(key.kind().name()), Value.of(key.id()))));
  }

  void flush(Now now) {
    flush(now, true, WriteCallback.IGNORED);
  }

  /** Stores the collected changes together with those that the caller has staged. */
  void flush(Now now, boolean quiet, WriteCallback outcome) {
    long limitBytes = parts.writes().limitBytes();
    rounds.trim(parts.store(), parts.store().heapBytes() > limitBytes - limitBytes / 8);
    rounds.takeChanges(marks(), this::change);
    parts.writes().stage(now, changes.values(), false);
    changes.clear();
    lazyNanos = null;
    long load = loads;
    parts
        .writes()
        .store(
            now,
            quiet,
            new Durability.Callback() {
              @Override
              public void stored(Now at) {
                outcome.done();
              }

              @Override
              public void refused(Now at, String why) {
                outcome.refused(TacticalOverlay.notKept(why));
                if (load == loads) {
                  load();
                  reloaded.run();
                }
              }
            });
  }

  /** The collected changes are stored with the next ones, or after a while. */
  void flushLater(Now now) {
    if (lazinessNanos == 0) {
      flush(now);
    } else if (lazyNanos == null) {
      lazyNanos = now.nanos() + lazinessNanos;
    }
  }

  /** The node is about to stop, so no change waits any more. */
  void stopLaziness(Now now) {
    lazinessNanos = 0;
    flush(now);
  }

  @Override
  public void advance(Now now) {
    if (untilNextNanos(now) <= 0) {
      flush(now);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return lazyNanos == null ? Long.MAX_VALUE : lazyNanos - now.nanos();
  }
}
