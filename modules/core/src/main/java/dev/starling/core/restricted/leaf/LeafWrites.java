package dev.starling.core.restricted.leaf;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.overlay.store.HiddenEntries;
import dev.starling.core.port.Now;
import dev.starling.core.problem.Plural;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.Notes;
import dev.starling.core.restricted.Scope;
import dev.starling.core.time.SwarmTime;
import dev.starling.core.value.OverlayLimits;
import dev.starling.crdt.HybridClock;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the writes of a restricted leaf's program under its grants, and gives them their time.
 */
final class LeafWrites {

  private final FeedParts parts;
  private final LeafStore store;
  private final BaseClock clock;
  private final AckWaits acks;

  LeafWrites(FeedParts parts, LeafStore store, BaseClock clock, AckWaits acks) {
    this.parts = parts;
    this.store = store;
    this.clock = clock;
    this.acks = acks;
  }

  /** See {@link Upstream#write}. */
  boolean write(
      Now now,
      Scope scope,
      boolean isFed,
      Map<OverlayKey, ? extends Value.@Nullable Dictionary> values,
      WriteCallback outcome) {
    List<Unconfirmed> made = new ArrayList<>();
    List<Item> items = new ArrayList<>();
    boolean limited = false;
    boolean changes = false;
    for (OverlayKey key : values.keySet()) {
      Value.Dictionary value = values.get(key);
      if (!scope.mayWrite(key) || !Scope.isWellFormed(new Item(key, 0, value, 0, null))) {
        throw new OverlayException(
            OverlayException.Reason.NOT_ALLOWED,
            "this restricted leaf may not write "
                + Scope.describe(key)
                + ": no \"write:\" in the rights of its base grants that");
      }
      var old = parts.store().write(key);
      changes |= value != null || old != null;
      if (value == null && old == null && store.unconfirmed(key) == null) {
        // The program still sees a value whose removal by a base is being stored. That removal can
        // be lost with the base, and the leaf repeats only its own.
        old = parts.writes().shown(key);
      }
      if (value != null || old != null) {
        Unconfirmed write =
            store.numbered(timed(now, key, value == null, old == null ? 0 : old.stamp(), isFed));
        made.add(write);
        items.add(new Item(key, write.stamp(), value, 0, null));
        items.add(write.toNote());
        limited |= value != null && (old == null || value.heapBytes() > old.value().heapBytes());
      }
    }
    String refusal = parts.durability().refusal(now);
    if (refusal != null) {
      throw TacticalOverlay.notKept(refusal);
    }
    parts.writes().stage(now, items, limited);
    made.forEach(store::index);
    acks.handleWritten(
        values.keySet().stream().map(store::unconfirmed).filter(Objects::nonNull).toList());
    store.flush(now, false, outcome);
    return changes;
  }

  private Unconfirmed timed(
      Now now, OverlayKey key, boolean removes, long oldStamp, boolean isFed) {
    Unconfirmed before = store.unconfirmed(key);
    if (removes) {
      return before != null
          ? before
          : new Unconfirmed(key, 0, 0, oldStamp, Unconfirmed.NONE, Unconfirmed.NONE, null);
    }
    long floor = before == null ? oldStamp : before.floorOfNext();
    // Expiry tells two values of a key apart by their timestamps.
    long stamp =
        HybridClock.stamp(Math.max(0, now.epochMillis()), (int) (store.lastNumber() & 0xffff));
    Unconfirmed write =
        new Unconfirmed(key, 0, 0, stamp, floor, Unconfirmed.NONE, now.elapsedNanos());
    if (!clock.isKnown()) {
      return write;
    }
    Unconfirmed dated = write.dated(clock.millis(now));
    return !isFed && (before == null ? write : before).isNew()
        ? dated.withFloor(Unconfirmed.NEW)
        : dated;
  }

  /** Forgets keys that have come and gone since the last feed. Their notes would fill the store. */
  void forgetTransient(Now now) {
    for (Unconfirmed write : store.allUnconfirmed()) {
      if (write.isNew() && parts.store().get(write.key()) == null && !acks.awaits(write.key())) {
        store.remove(write);
        store.flushLater(now);
      }
    }
  }

  /** A feed begins. Converts the times of the writes that were made without a base's time. */
  void date(Now now) {
    forgetTransient(now);
    long baseMillis = clock.millis(now);
    long offsetMillis = baseMillis - now.epochMillis() + parts.overlay().time().ownStepMillis(now);
    boolean keptTime = SwarmTime.agree(offsetMillis, store.offsetMillis());
    long fedMillis = store.fedMillis(mark -> true);
    for (Unconfirmed write : store.allUnconfirmed()) {
      if (write.isDated()) {
        if (write.isNew()) {
          store.put(write.withFloor(Unconfirmed.NONE));
        }
        continue;
      }
      var value = parts.store().write(write.key());
      long millis = HybridClock.millisOf(write.stamp()) + offsetMillis;
      if (write.madeNanos() != null) {
        millis = clock.millisAt(write.madeNanos());
      } else if (!keptTime
          || !SwarmTime.isDate(millis)
          || (millis < fedMillis && !SwarmTime.agree(millis, fedMillis))) {
        // What is removed or expired by now takes only the value that it had replaced.
        millis = value == null ? 0 : baseMillis;
      }
      Unconfirmed dated = write.dated(Math.min(millis, baseMillis));
      store.put(dated);

      if (value != null) {
        store.change(parts.writes().toItem(now, value, dated.stamp()));
      }
    }
    store.flush(now);
  }

  /** Returns the grants that the store was last limited to; null if there are none. */
  @Nullable List<String> storedGrants() {
    Value.Dictionary note = parts.store().get(Notes.GRANTS.key());
    List<Value> words = Notes.fields(note);
    return note == null
        ? null
        : IntStream.range(0, words.size()).mapToObj(i -> Notes.text(words, i)).toList();
  }

  /**
   * Returns whether the store has what grants do not allow. That happens under the same grants if
   * the leaf has another name now, or has run as a replica in between.
   */
  boolean exceeds(Scope scope) {
    return !unreadable(scope).isEmpty()
        || store.allUnconfirmed().stream().anyMatch(write -> !scope.mayWrite(write.key()));
  }

  private List<OverlayKey> unreadable(Scope scope) {
    List<OverlayKey> keys = new ArrayList<>();
    parts
        .store()
        .forEachKey(key -> {
          if (!Notes.isOfLeaf(key) && !scope.mayRead(key)) {
            keys.add(key);
          }
        });
    return keys;
  }

  /** The base has these keys, so their loss is no problem, unless a grant is gone by mistake. */
  private void logErased(List<OverlayKey> keys) {
    List<String> words = Objects.requireNonNullElse(storedGrants(), List.of());
    Scope before = new Scope(Grants.readable(parts.self(), words));
    Map<String, Integer> counts = new TreeMap<>();
    for (OverlayKey key : keys) {
      String grant = before.grantOf(key);
      counts.merge(
          grant == null ? "from before it had this name or grants" : "under the grant " + grant,
          1,
          Integer::sum);
    }
    StringJoiner text = new StringJoiner(", ");
    counts.forEach((where, count) -> text.add(count + " " + where));
    if (!keys.isEmpty()) {
      parts
          .problems()
          .notice(
              "this restricted leaf has erased %s that it may no longer read: %s"
                  .formatted(Plural.of(keys.size(), "key"), text));
    }
  }

  /**
   * Stores grants, sets aside the writes that they forbid, and erases what they do not let it read.
   */
  void limitTo(Now now, Scope scope) {
    Set<OverlayKey> erased = new LinkedHashSet<>();
    for (Unconfirmed write : store.allUnconfirmed()) {
      if (!scope.mayWrite(write.key())) {
        erased.add(write.key());
        store.remove(write);
        acks.fail(write.key(), "the grants of this leaf no longer allow the write");
      }
    }
    if (!erased.isEmpty()) {
      store.setAside(erased);
      parts
          .problems()
          .occurred(
              now,
              ProblemCause.WRITE_FORBIDDEN,
              "shared data",
              1,
              ("the rights of its base forbid %s of this leaf, such as that of %s. Correct the grants, and repeat"
                      + " any removals. The values %s")
                  .formatted(
                      Plural.of(erased.size(), "unconfirmed write"),
                      Scope.describe(erased.iterator().next()),
                      store.describeAside("\"starling recover --restore\" writes them again")));
    }
    List<OverlayKey> unreadable = unreadable(scope);
    logErased(unreadable.stream().filter(key -> !HiddenEntries.includes(key)).toList());
    erased.addAll(unreadable);
    erased.forEach(key -> store.change(Item.removal(key, 0)));
    Item note =
        Notes.item(Notes.GRANTS.key(), 0, scope.grants.words().stream().map(Value::of).toList());
    store.change(
        Scope.weight(note) <= OverlayLimits.DEFAULT.maxValueBytes()
            ? note
            : Item.removal(note.key(), 0));
    store.flush(now);
    parts.durability().storeEverything(); // The log has earlier values, also of removed keys.
  }
}
