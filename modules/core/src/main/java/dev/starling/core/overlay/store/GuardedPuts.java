package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.port.Now;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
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
      }
      if (puts.size() > MAX) {
        puts.pollFirstEntry();
      }
    }
  }

  void confirm(Dot own) {
    if (own.counter() > confirmed.get(own.replica())) {
      confirmed = confirmed.with(own.replica(), own.counter());
    }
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
      if (store.writes(key).stream().anyMatch(write -> write.dot().equals(put.dot()))
          && (put.late()
              || put.leases().stream().anyMatch(lease -> lease.mayHaveMissed(now, put.dot())))) {
        withdrawn.put(key, put.dot());
      }
    });
    return withdrawn;
  }
}
