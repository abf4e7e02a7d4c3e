package dev.starling.server.metrics;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.SharedKind;
import dev.starling.core.overlay.store.HiddenEntries;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.VersionVector;
import dev.starling.swarm.Swarm;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Measures the shared data by kind. Reads all of it only if it has changed. */
final class OverlaySize {
  private final Swarm swarm;
  private final Cached<Map<Enum<?>, Size>> current = new Cached<>(this::measure);
  private Map<Enum<?>, Size> sizes = Map.of();
  private VersionVector measuredAt = VersionVector.EMPTY;

  /**
   * Size of all entries of one kind.
   *
   * @param bytes estimated memory of the entries
   */
  record Size(long entries, long bytes) {
    static final Size NONE = new Size(0, 0);

    Size plus(Size other) {
      return new Size(entries + other.entries, bytes + other.bytes);
    }
  }

  OverlaySize(Swarm swarm) {
    this.swarm = swarm;
  }

  /** Returns the kinds of entries, including those of maps, sets and counters. */
  static List<Enum<?>> kinds() {
    List<Enum<?>> kinds = new ArrayList<>(List.of(OverlayKind.values()));
    kinds.addAll(List.of(SharedKind.values()));
    return kinds;
  }

  Size of(Enum<?> kind) {
    return current.get().getOrDefault(kind, Size.NONE);
  }

  /** Makes the next call of {@link #of} look for changes. */
  void clear() {
    current.clear();
  }

  private Map<Enum<?>, Size> measure() {
    OverlaySnapshot snapshot = swarm.overlay().snapshot();
    if (!snapshot.vector().equals(measuredAt)) {
      Map<Enum<?>, Size> measured = new HashMap<>();
      snapshot
          .store()
          .forEach(write -> {
            OverlayKey key = write.key();
            SharedKey place = SharedKey.of(key);
            long bytes = key.heapBytes() + write.value().heapBytes();
            measured.merge(
                place == null ? key.kind() : place.kind(),
                new Size(HiddenEntries.includes(key) ? 0 : 1, bytes),
                Size::plus);
          });
      sizes = measured;
      measuredAt = snapshot.vector();
    }
    return sizes;
  }
}
