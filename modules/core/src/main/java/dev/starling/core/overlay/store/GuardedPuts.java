package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.port.Now;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The last values that this node has written under leases.
 *
 * <p>A write survives a concurrent removal, which has no timestamp and leaves no trace. So a later
 * holder cannot defend its removal, and the writer must give way: it <b>withdraws</b> a value that
 * meets such a removal, unless later holders are sure to have seen that value.
 *
 * <p>The journal has the values that are not confirmed, so the next process gives way, too.
 */
final class GuardedPuts {
  static final int MAX = 4_096;

  /** What a value needs to know of its lease. It does not keep an ended guard in memory. */
  static final class Tenure {
    private @Nullable WriteGuard open;
    private @Nullable Dot firstUnsafe;

    Tenure(WriteGuard open) {
      this.open = open;
    }

    /** Later holders may have missed the changes from this one on. Only the first call counts. */
    void end(Dot firstUnsafe) {
      if (open != null) {
        open = null;
        this.firstUnsafe = firstUnsafe;
      }
    }

    private boolean mayHaveMissed(Now now, Dot write) {
      if (open != null) {
        open.handleConcurrentRemoval(now);
      }
      return firstUnsafe != null
          && write.replica().equals(firstUnsafe.replica())
          && write.counter() >= firstUnsafe.counter();
    }
  }

  /**
   * A value.
   *
   * @param first the write with which the key had begun to exist for this series of values
   */
  private record Put(Dot dot, Dot first, boolean late, List<Tenure> leases) {}

  private final SequencedMap<OverlayKey, Put> puts = new LinkedHashMap<>();

  /** Those whose keys another node has removed without having seen them. */
  private final Map<OverlayKey, Put> contested = new LinkedHashMap<>();

  /** The changes of this process of which a holder was told that a majority has them. */
  private VersionVector confirmed = VersionVector.EMPTY;

  /** The last value that each replica of this process has written under a lease. */
  private final Map<Replica, Long> last = new HashMap<>();

  void add(Delta<OverlayKey, Value.Dictionary> change, List<WriteGuard> leases) {
    boolean late = false;
    List<Tenure> tenures = new ArrayList<>(leases.size());
    for (WriteGuard lease : leases) {
      late |= lease.hasEnded();
      tenures.add(lease.tenure());
    }
    for (var entry : change.entries()) {
      Put before = puts.remove(entry.key());
      if (!entry.writes().isEmpty()) {
        Dot dot = entry.writes().getFirst().dot();
        List<Dot> replaced = entry.replaced();
        Dot first =
            before != null && replaced.equals(List.of(before.dot()))
                ? before.first()
                : replaced.isEmpty() ? dot : replaced.getFirst();
        puts.put(entry.key(), new Put(dot, first, late, tenures));
        last.merge(dot.replica(), dot.counter(), Math::max);
      }
      if (puts.size() > MAX) {
        puts.pollFirstEntry();
      }
    }
  }

  /** Returns whether the journal must learn of that, since it may confirm a value. */
  boolean confirm(Dot own) {
    long before = confirmed.get(own.replica());
    if (own.counter() <= before) {
      return false;
    }
    confirmed = confirmed.with(own.replica(), own.counter());
    return last.getOrDefault(own.replica(), 0L) > before;
  }

  boolean isLast(Replica writer, long counter) {
    return last.getOrDefault(writer, -1L) == counter;
  }

  /** Returns the values of changes that were just added, in the form of the journal. */
  Map<Dot, Dot> among(List<Delta<OverlayKey, Value.Dictionary>> changes) {
    Map<Dot, Dot> found = new LinkedHashMap<>();
    for (var change : changes) {
      for (var entry : change.entries()) {
        Put put = puts.get(entry.key());
        if (put != null) {
          found.put(put.dot(), put.first());
        }
      }
    }
    return found;
  }

  /** Returns the values of a store that the next process must give way with, in that form. */
  Map<Dot, Dot> unconfirmed(CausalStore<OverlayKey, Value.Dictionary> store) {
    Map<Dot, Dot> found = new LinkedHashMap<>();
    puts.forEach((key, put) -> {
      boolean isEverywhere = store.vector().get(put.dot().replica()) == VersionVector.ALL;
      if (!isEverywhere && !confirmed.contains(put.dot()) && isLive(key, put, store)) {
        found.put(put.dot(), put.first());
      }
    });
    return found;
  }

  void inherit(Map<Dot, Dot> unconfirmed, CausalStore<OverlayKey, Value.Dictionary> store) {
    if (unconfirmed.isEmpty()) {
      return;
    }
    Map<Dot, OverlayKey> keys = new HashMap<>();
    store.forEachKey(key ->
        store.writes(key).stream()
            .filter(write -> unconfirmed.containsKey(write.dot()))
            .forEach(write -> keys.put(write.dot(), key)));
    unconfirmed.forEach((dot, first) -> {
      OverlayKey key = keys.get(dot);
      if (key != null) {
        puts.put(key, new Put(dot, first, true, List.of()));
      }
      if (puts.size() > MAX) {
        puts.pollFirstEntry();
      }
    });
  }

  private static boolean isLive(
      OverlayKey key, Put put, CausalStore<OverlayKey, Value.Dictionary> store) {
    return store.writes(key).stream().anyMatch(write -> write.dot().equals(put.dot()));
  }

  VersionVector confirmed() {
    return confirmed;
  }

  void handleReceived(Delta<OverlayKey, Value.Dictionary> delta) {
    if (!puts.isEmpty()) {
      for (var entry : delta.entries()) {
        Put put = entry.writes().isEmpty() ? puts.get(entry.key()) : null;
        if (put != null && !entry.replaced().contains(put.dot())) {
          contested.put(entry.key(), put);
        }
      }
    }
  }

  /** A store shows a removal by lacking a key that it must have had. */
  void handleMerged(CausalStore<OverlayKey, Value.Dictionary> theirs) {
    puts.forEach((key, put) -> {
      if (theirs.get(key) == null
          && theirs.vector().contains(put.first())
          && !theirs.vector().contains(put.dot())) {
        contested.put(key, put);
      }
    });
  }

  boolean hasContested() {
    return !contested.isEmpty();
  }

  /** Returns the writes to withdraw, each once. */
  Map<OverlayKey, Dot> takeWithdrawn(Now now, CausalStore<OverlayKey, Value.Dictionary> store) {
    Map<OverlayKey, Put> met = new LinkedHashMap<>(contested);
    contested.clear();
    Map<OverlayKey, Dot> withdrawn = new LinkedHashMap<>();
    met.forEach((key, put) -> {
      if (isLive(key, put, store)
          && (put.late()
              || put.leases().stream().anyMatch(lease -> lease.mayHaveMissed(now, put.dot())))) {
        withdrawn.put(key, put.dot());
      }
    });
    return withdrawn;
  }
}
