package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Change;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Remembers what this process has written, and which writes of others that replaced. So the changes
 * can be repeated under another incarnation if other members retired theirs before it began.
 */
final class OwnWrites {
  /**
   * Maximum number of remembered keys and replaced writes. Beyond it, only values that still exist
   * are written again, but no removals.
   */
  static final int MAX_REMEMBERED = 10_000;

  /** The replaced writes of other replicas for each key. */
  private final Map<OverlayKey, Set<Dot>> replaced = new HashMap<>();

  private int remembered;
  private boolean forgotten;

  /** The current incarnation has made changes. */
  void changed(Delta<OverlayKey, Value.Dictionary> change) {
    if (forgotten) {
      return;
    }
    Replica self = change.spans().get(0).replica();
    for (Delta.Entry<OverlayKey, Value.Dictionary> entry : change.entries()) {
      Set<Dot> others = replaced.putIfAbsent(entry.key(), Set.of());
      remembered += others == null ? 1 : 0;
      for (Dot dot : entry.replaced()) {
        if (!dot.replica().equals(self)) {
          // Most keys never replace a write of another replica, and need no set of their own.
          if (others == null || others.isEmpty()) {
            others = new HashSet<>();
            replaced.put(entry.key(), others);
          }
          remembered += others.add(dot) ? 1 : 0;
        }
      }
    }
    if (remembered > MAX_REMEMBERED) {
      forget();
    }
  }

  /** From now on, only values that still exist are written again. */
  void forget() {
    forgotten = true;
    replaced.clear();
  }

  /**
   * Returns the changes of {@code former}, repeated as the first changes of {@code present}, sorted
   * by kind and id. They replace what {@code former} wrote or replaced, but no concurrent writes,
   * and keep their timestamps.
   */
  List<Change<OverlayKey, Value.Dictionary>> repeat(
      CausalStore<OverlayKey, Value.Dictionary> store, Set<Replica> former, Replica present) {
    if (forgotten) {
      rememberExisting(store, former);
    }
    List<Change<OverlayKey, Value.Dictionary>> changes = new ArrayList<>();
    long counter = store.vector().get(present);
    for (Map.Entry<OverlayKey, Set<Dot>> entry : new TreeMap<>(replaced).entrySet()) {
      List<Dot> gone = new ArrayList<>(entry.getValue());
      gone.removeIf(dot -> former.contains(dot.replica()));
      Value.Dictionary value = null;
      long stamp = 0;
      for (Write<OverlayKey, Value.Dictionary> write : store.writes(entry.getKey())) {
        if (former.contains(write.dot().replica())) {
          gone.add(write.dot());
          value = write.value();
          stamp = write.stamp();
        }
      }
      if (!gone.isEmpty()) {
        changes.add(new Change<>(new Dot(present, ++counter), stamp, entry.getKey(), value, gone));
      }
    }
    return changes;
  }

  /**
   * Returns a change that was neither applied to {@code store} nor sent to anybody, repeated as a
   * change of {@code present}.
   */
  static Change<OverlayKey, Value.Dictionary> repeat(
      CausalStore<OverlayKey, Value.Dictionary> store,
      Delta.Entry<OverlayKey, Value.Dictionary> entry,
      Replica present) {
    Set<Dot> gone = new LinkedHashSet<>(entry.replaced());
    gone.removeIf(dot -> !store.vector().contains(dot));
    for (Write<OverlayKey, Value.Dictionary> write : store.writes(entry.key())) {
      if (write.dot().replica().equals(present)) {
        gone.add(write.dot());
      }
    }
    Write<OverlayKey, Value.Dictionary> write =
        entry.writes().isEmpty() ? null : entry.writes().get(0);
    return new Change<>(
        new Dot(present, store.vector().get(present) + 1),
        write == null ? 0 : write.stamp(),
        entry.key(),
        write == null ? null : write.value(),
        List.copyOf(gone));
  }

  private void rememberExisting(
      CausalStore<OverlayKey, Value.Dictionary> store, Set<Replica> former) {
    for (Write<OverlayKey, Value.Dictionary> write : store.range(0, Integer.MAX_VALUE)) {
      if (former.contains(write.dot().replica())) {
        replaced.put(write.key(), Set.of());
      }
    }
  }
}
