package dev.starling.core.restricted.leaf;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.overlay.store.HiddenEntries;
import dev.starling.core.overlay.store.LeaderWriters;
import dev.starling.core.port.Home;
import dev.starling.core.restricted.EntryHash;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.Notes;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Turns the store of a replica into that of a restricted leaf, and back. */
public final class Conversion {
  /** The names are stored. */
  private enum Phase {
    /** The store is still a whole replica. No base has said which of its own changes it lacks. */
    WHOLE,
    /** The leaf compares, and a missing key whose value it had seen is its own removal. */
    REMOVALS,
    /** The leaf compares, and has no such removals. */
    COMPARING,
    DONE
  }

  private final FeedParts parts;
  private final LeafStore store;
  private final Map<String, String> nodesByHash = new HashMap<>();

  /** The replica's own values, until a base has said which of them it has. */
  private final Set<OverlayKey> unsure = new HashSet<>();

  /** Whether the replica may have removed keys, which only the comparison with a base finds. */
  private boolean hidesRemovals;

  Conversion(FeedParts parts, LeafStore store) {
    this.parts = parts;
    this.store = store;
    findUnsure();
  }

  /** Returns whether a store is that of a restricted leaf, and so must not be replicated. */
  public static boolean isRestricted(CausalStore<OverlayKey, Value.Dictionary> store) {
    return store.get(Notes.FORMAT.key()) != null;
  }

  /** Returns whether the replica that is made of a store lacks some of its keys. */
  static boolean dropsKeys(CausalStore<OverlayKey, Value.Dictionary> store) {
    return isRestricted(store) && phase(store) != Phase.WHOLE;
  }

  /** Returns the name under which a restricted leaf has last used a store; else {@code self}. */
  public static String lastName(CausalStore<OverlayKey, Value.Dictionary> store, String self) {
    var note = store.write(Notes.FORMAT.key());
    return note == null ? self : note.dot().replica().node();
  }

  /** Returns whether the log of a store cannot continue with the result of {@link #atStart}. */
  public static boolean needsSnapshot(
      CausalStore<OverlayKey, Value.Dictionary> kept,
      CausalStore<OverlayKey, Value.Dictionary> started) {
    return kept.digest() != started.digest();
  }

  /** Returns the store with which a process begins. */
  public static CausalStore<OverlayKey, Value.Dictionary> atStart(
      CausalStore<OverlayKey, Value.Dictionary> store,
      Home home,
      Replica self,
      boolean restricted) {
    if (!isRestricted(store)) {
      if (!restricted) {
        return store;
      }
      Item note = note(store.vector().isEmpty() ? Phase.DONE : Phase.WHOLE, self.incarnation());
      return store.apply(store.put(self, 0, note.key(), Objects.requireNonNull(note.value())));
    }
    // A move tells old from new by the incarnation, so copies must count as old.
    Replica earlier =
        Replica.of(
            self.node(), (home.awaySince() == 0 ? self.incarnation() : home.awaySince()) - 1);
    if (!restricted) {
      return phase(store) == Phase.WHOLE ? withoutNotes(store, self) : toReplica(store, earlier);
    } else if (phase(store) != Phase.DONE || home.awaySince() != 0) {
      return store;
    }
    return (store.vector().byNode().size() > 1 ? copy(store, earlier, key -> true) : store)
        .withRetired(self.node(), earlier.incarnation());
  }

  private static CausalStore<OverlayKey, Value.Dictionary> withoutNotes(
      CausalStore<OverlayKey, Value.Dictionary> store, Replica self) {
    var result = store;
    for (var write : store.range(0, Integer.MAX_VALUE)) {
      var removal = Notes.isOfLeaf(write.key()) ? result.remove(self, 0, write.key()) : null;
      result = removal == null ? result : result.apply(removal);
    }
    return result;
  }

  private static CausalStore<OverlayKey, Value.Dictionary> toReplica(
      CausalStore<OverlayKey, Value.Dictionary> store, Replica writer) {
    List<OverlayKey> keys = Unconfirmed.allIn(store).stream().map(Unconfirmed::key).toList();
    return copy(store, writer, Set.copyOf(keys)::contains);
  }

  /**
   * Returns a store in which one replica has written some values, and nothing else has happened.
   */
  private static CausalStore<OverlayKey, Value.Dictionary> copy(
      CausalStore<OverlayKey, Value.Dictionary> store,
      Replica writer,
      Predicate<OverlayKey> wanted) {
    List<Write<OverlayKey, Value.Dictionary>> writes = new ArrayList<>();
    store.forEach(write -> {
      if (wanted.test(write.key())) {
        writes.add(
            new Write<>(
                new Dot(writer, writes.size() + 1L), write.stamp(), write.key(), write.value()));
      }
    });
    var copy =
        new CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary>(
            VersionVector.EMPTY.with(writer, writes.size()));
    writes.forEach(copy::add);
    return copy.toStore();
  }

  private static Item note(Phase phase, long firstIncarnation) {
    return Notes.item(
        Notes.FORMAT.key(), 0, List.of(Value.of(phase.name()), Value.of(firstIncarnation)));
  }

  private static Phase phase(CausalStore<OverlayKey, Value.Dictionary> store) {
    return Phase.valueOf(Notes.text(Notes.fields(store.get(Notes.FORMAT.key())), 0));
  }

  private long firstIncarnation() {
    return Notes.number(Notes.fields(parts.store().get(Notes.FORMAT.key())), 1);
  }

  private void enter(Phase next) {
    store.change(note(next, firstIncarnation()));
    hidesRemovals = next == Phase.REMOVALS;
  }

  /** Returns whether nothing may be erased yet, since it may be an unsent write. */
  boolean isWhole() {
    return phase(parts.store()) == Phase.WHOLE;
  }

  boolean isDone() {
    return phase(parts.store()) == Phase.DONE;
  }

  /** Returns {@link FeedMessage.Open#past}. */
  @Nullable VersionVector past() {
    if (phase(parts.store()) == Phase.DONE) {
      return null;
    }
    VersionVector past = VersionVector.EMPTY;
    VersionVector vector = parts.store().vector();
    for (String node : vector.byNode().keySet()) {
      nodesByHash.put(EntryHash.ofNode(node), node);
      Replica last = Replica.of(node, vector.latestIncarnation(node).orElseThrow());
      if (parts.members().isMember(node)
          && vector.get(last) != VersionVector.ALL
          && past.size() < FeedMessage.MAX_MARKS) {
        past = past.with(last, vector.get(last));
      }
    }
    return past;
  }

  private Predicate<Dot> unsent(VersionVector atBase) {
    long first = firstIncarnation();
    return dot ->
        LeaderWriters.homeOf(dot.replica()).equals(parts.self())
            && (dot.replica().incarnation() < first || LeaderWriters.includes(dot.replica()))
            && !atBase.contains(dot);
  }

  /** Returns how many changes of the replica may be unsent, beside the unconfirmed writes. */
  int countUnsure() {
    return Math.max(unsure.size(), hidesRemovals ? 1 : 0);
  }

  /** The program has written or removed keys, which have unconfirmed writes now. */
  void handleWritten(Set<OverlayKey> keys) {
    if (!unsure.isEmpty()) {
      keys.forEach(unsure::remove);
    }
  }

  /** Finds those values. Call it whenever the store was loaded. */
  void findUnsure() {
    unsure.clear();
    hidesRemovals = phase(parts.store()) == Phase.REMOVALS;
    if (isWhole()) {
      Predicate<Dot> unsent = unsent(VersionVector.EMPTY);
      hidesRemovals = hasAny(unsent);
      parts
          .store()
          .forEach(write -> {
            if (unsent.test(write.dot()) && !HiddenEntries.includes(write.key())) {
              unsure.add(write.key());
            }
          });
    }
  }

  /** Makes unconfirmed writes of the replica's own values that the base lacks. */
  void adopt(VersionVector atBase) {
    unsure.clear();
    Predicate<Dot> unsent = unsent(atBase);
    parts
        .store()
        .forEach(write -> {
          if (unsent.test(write.dot()) && !HiddenEntries.includes(write.key())) {
            store.send(write.key(), write.stamp());
          }
        });
    enter(hasAny(unsent) ? Phase.REMOVALS : Phase.COMPARING);
  }

  private boolean hasAny(Predicate<Dot> unsent) {
    return parts.store().vector().toMap().entrySet().stream()
        .anyMatch(last -> unsent.test(new Dot(last.getKey(), last.getValue())));
  }

  /**
   * Returns whether the replica had seen a value of the base. If it lacks the key, it has removed
   * it.
   */
  boolean hadSeen(Item item) {
    Dot origin = item.origin();
    if (origin == null || phase(parts.store()) != Phase.REMOVALS) {
      return false;
    }
    String node = nodesByHash.get(origin.replica().node());
    return node != null
        && parts
            .store()
            .vector()
            .contains(new Dot(Replica.of(node, origin.replica().incarnation()), origin.counter()));
  }

  /** Under other grants, a key may be missing only because the earlier ones have erased it. */
  void handleGrantsChanged() {
    if (phase(parts.store()) == Phase.REMOVALS) {
      enter(Phase.COMPARING);
    }
  }

  /** Writes the note again, under the name of this process. A move drops those of earlier ones. */
  void renew() {
    enter(phase(parts.store()));
  }

  void finish() {
    if (phase(parts.store()) != Phase.DONE) {
      nodesByHash.clear();
      enter(Phase.DONE);
    }
  }
}
