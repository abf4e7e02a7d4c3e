package dev.starling.swarm.internal.loop;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.SwarmEvent.OverlayChanged;
import dev.starling.core.api.Value;
import dev.starling.core.slice.NameMap;
import dev.starling.crdt.Write;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The entities, waypoints and annotations of a {@link SharedIndex}, which guards the changes.
 * Readers see changes after {@link #publish}.
 */
final class OverlayIndex {
  private record Published(
      OverlaySnapshot stored,
      Map<OverlayKind, NameMap<Value.Dictionary>> kinds,
      OverlaySnapshot visible) {}

  private final Map<OverlayKind, NameMap<Value.Dictionary>> kinds =
      new EnumMap<>(OverlayKind.class);

  /** The number of entities, waypoints and annotations in the store. */
  private int storedEntries;

  private boolean changed;

  private volatile Published published =
      new Published(OverlaySnapshot.EMPTY, Map.of(), OverlaySnapshot.EMPTY);

  /** Takes the entities, waypoints and annotations that a store has. */
  void load(OverlaySnapshot stored, List<Write<OverlayKey, Value.Dictionary>> writes) {
    Map<OverlayKind, Map<String, Value.Dictionary>> all = new HashMap<>();
    for (Write<OverlayKey, Value.Dictionary> write : writes) {
      all.computeIfAbsent(write.key().kind(), kind -> new HashMap<>())
          .put(write.key().id(), write.value());
    }
    all.forEach((kind, entries) -> {
      kinds.put(kind, NameMap.copyOf(entries, value -> value));
      storedEntries += entries.size();
      changed = true;
    });
    publish(stored);
  }

  /** Sets or removes an entry, and returns its previous value. */
  Value.@Nullable Dictionary set(OverlayKey key, Value.@Nullable Dictionary value) {
    NameMap<Value.Dictionary> entries = in(kinds, key.kind());
    kinds.put(key.kind(), entries.with(key.id(), value));
    changed = true;
    return entries.get(key.id());
  }

  void countStored(OverlayChanged change) {
    storedEntries += (change.after() == null ? 0 : 1) - (change.before() == null ? 0 : 1);
  }

  /** Shows the changes so far, together with the store that they are based on. */
  void publish(OverlaySnapshot stored) {
    if (!changed && stored == published.stored) {
      return;
    }
    Map<OverlayKind, NameMap<Value.Dictionary>> frozen =
        changed ? new EnumMap<>(kinds) : published.kinds;
    changed = false;
    int size = stored.size() - storedEntries;
    for (NameMap<Value.Dictionary> entries : frozen.values()) {
      size += entries.size();
    }
    OverlaySnapshot visible = new OverlaySnapshot(stored.store(), kind -> in(frozen, kind), size);
    published = new Published(stored, frozen, visible);
  }

  /** Returns the snapshot of the core that was published last. */
  OverlaySnapshot stored() {
    return published.stored;
  }

  OverlaySnapshot snapshot() {
    return published.visible;
  }

  /** Returns a snapshot that reads the entries of each kind through a view. */
  OverlaySnapshot snapshot(
      BiFunction<OverlayKind, Map<String, Value.Dictionary>, Map<String, Value.Dictionary>> view) {
    Published last = published;
    return new OverlaySnapshot(
        last.stored.store(), kind -> view.apply(kind, in(last.kinds, kind)), last.visible.size());
  }

  NameMap<Value.Dictionary> entries(OverlayKind kind) {
    return in(published.kinds, kind);
  }

  private static NameMap<Value.Dictionary> in(
      Map<OverlayKind, NameMap<Value.Dictionary>> kinds, OverlayKind kind) {
    return kinds.getOrDefault(kind, NameMap.empty());
  }
}
