package dev.starling.core.restricted.leaf;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.overlay.store.HiddenEntries;
import dev.starling.core.port.StateJournal;
import dev.starling.core.problem.Plural;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import dev.starling.core.restricted.Scope;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the store of a restricted leaf that has started as a replica, and brings it back if it
 * starts restricted again. One typing error in its own rights causes such a start, and out of range
 * it could not load its keys again.
 *
 * <p><b>Invariant.</b> The kept store ends before the replica exchanges data with another node. So
 * the replica differs from it only by what this node's program has done.
 */
public final class FormerStore {
  private static final String LOST_TEXT =
      "this node is no longer a restricted leaf, and no base had confirmed %s, such"
          + " as that of %s; "
          + ProblemCause.REMOVALS_LOST.advice();

  private final Replica self;
  private CausalStore<OverlayKey, Value.Dictionary> store;
  private long number;

  private FormerStore(CausalStore<OverlayKey, Value.Dictionary> store, Replica self) {
    this.store = store;
    this.self = self;
  }

  /** Returns what a process that is not restricted keeps aside; null if there is nothing. */
  public static StateJournal.@Nullable Aside keep(
      StateJournal.Image kept, Replica self, Problems problems) {
    StateJournal.Aside aside =
        Conversion.dropsKeys(kept.store())
            ? new StateJournal.Aside(self.node(), kept.store())
            : usable(kept, self);
    List<OverlayKey> removed =
        aside == null
            ? List.of()
            : Unconfirmed.allIn(aside.store()).stream()
                .map(Unconfirmed::key)
                .filter(key -> aside.store().get(key) == null)
                .toList();
    if (!removed.isEmpty()) {
      problems.report(
          self.incarnation() / 1_000,
          ProblemCause.REMOVALS_LOST,
          "shared data",
          LOST_TEXT.formatted(
              Plural.of(removed.size(), "removal"), Scope.describe(removed.get(0))));
    }
    return aside;
  }

  /** An earlier release may have exchanged data without replacing the snapshot. */
  private static StateJournal.@Nullable Aside usable(StateJournal.Image kept, Replica self) {
    StateJournal.Aside aside = kept.aside();
    return aside != null
            && kept.store().vector().byNode().keySet().stream()
                .allMatch(node -> node.equals(aside.node()) || node.equals(self.node()))
        ? aside
        : null;
  }

  /** Returns the store from which a restricted process goes on. */
  public static CausalStore<OverlayKey, Value.Dictionary> restore(
      StateJournal.Image kept, Replica self) {
    StateJournal.Aside aside = usable(kept, self);
    return aside == null
        ? kept.store()
        : new FormerStore(aside.store(), self).withChangesOf(kept.store());
  }

  /** Makes unconfirmed writes of all that the program has changed in a replica. */
  private CausalStore<OverlayKey, Value.Dictionary> withChangesOf(
      CausalStore<OverlayKey, Value.Dictionary> replica) {
    Map<OverlayKey, Unconfirmed> unconfirmed = new HashMap<>();
    List<Unconfirmed> all = Unconfirmed.allIn(store);
    number = all.stream().mapToLong(Unconfirmed::number).max().orElse(0);
    for (Unconfirmed write : all) {
      unconfirmed.put(write.key(), write);
      // The replica began with the values of these keys, and with no others.
      var removal = replica.get(write.key()) == null ? store.remove(self, 0, write.key()) : null;
      if (removal != null) {
        store = store.apply(removal);
        note(self, write);
      }
    }
    List<Write<OverlayKey, Value.Dictionary>> writes = new ArrayList<>();
    replica.forEach(writes::add);
    writes.sort(Comparator.comparingLong(Write::stamp));
    for (var write : writes) {
      Item item = new Item(write.key(), write.stamp(), write.value(), 0, null);
      if (!item.isIn(store) && !HiddenEntries.includes(write.key())) {
        add(write, unconfirmed.get(write.key()));
      }
    }
    return store;
  }

  /** Its timestamp is by the clock of this node, so the write is undated. */
  private void add(Write<OverlayKey, Value.Dictionary> write, @Nullable Unconfirmed before) {
    var old = store.write(write.key());
    long floor = before != null ? before.floorOfNext() : old == null ? 0 : old.stamp();
    Replica writer = write.dot().replica();
    store = store.apply(store.put(writer, write.stamp(), write.key(), write.value()));
    note(writer, new Unconfirmed(write.key(), 0, 0, write.stamp(), floor, Unconfirmed.NONE, null));
  }

  /** No other process has this incarnation, so no base takes the numbers for repeats. */
  private void note(Replica writer, Unconfirmed write) {
    Item note = write.numbered(self.incarnation(), ++number).toNote();
    store =
        store.apply(
            store.put(writer, note.stamp(), note.key(), Objects.requireNonNull(note.value())));
  }
}
