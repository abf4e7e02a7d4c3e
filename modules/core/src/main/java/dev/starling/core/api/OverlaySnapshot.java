package dev.starling.core.api;

import dev.starling.crdt.CausalStore;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the shared state. It can be read from any thread. Taking one is cheap,
 * since snapshots share the entries that did not change between them.
 *
 * <p>The entities, waypoints and annotations of a node's snapshot include its writes that are not
 * complete yet. {@link #store} and {@link #vector} include only complete ones.
 */
public final class OverlaySnapshot {
  /** A snapshot without entries. */
  public static final OverlaySnapshot EMPTY = new OverlaySnapshot(CausalStore.empty());

  private final CausalStore<OverlayKey, Value.Dictionary> store;

  private final @Nullable Function<OverlayKind, Map<String, Value.Dictionary>> index;
  private final int size;

  /** Creates a snapshot of a store. */
  public OverlaySnapshot(CausalStore<OverlayKey, Value.Dictionary> store) {
    this.store = store;
    this.index = null;
    this.size = store.size();
  }

  /**
   * Creates a snapshot that reads entities, waypoints and annotations from an index.
   *
   * @param index returns the immutable entries of a kind, by id; null to read the store
   * @param size see {@link #size}
   */
  public OverlaySnapshot(
      CausalStore<OverlayKey, Value.Dictionary> store,
      @Nullable Function<OverlayKind, Map<String, Value.Dictionary>> index,
      int size) {
    this.store = store;
    this.index = index;
    this.size = size;
  }

  /** Returns the entity with that id, or null if there is none. */
  public Value.@Nullable Dictionary entity(String id) {
    return get(OverlayKind.ENTITY, id);
  }

  /** Returns the waypoint with that id, or null if there is none. */
  public Value.@Nullable Dictionary waypoint(String id) {
    return get(OverlayKind.WAYPOINT, id);
  }

  /** Returns the annotation with that id, or null if there is none. */
  public Value.@Nullable Dictionary annotation(String id) {
    return get(OverlayKind.ANNOTATION, id);
  }

  /** Returns the entry of that kind and id, or null if there is none. */
  public Value.@Nullable Dictionary get(OverlayKind kind, String id) {
    OverlayKey key = new OverlayKey(kind, id);
    if (key.isShared()) {
      return null; // It is stored as an annotation, but is none.
    }
    return index == null ? store.get(key) : index.apply(kind).get(id);
  }

  /** Returns a copy of all entities by id, in no particular order. */
  public Map<String, Value.Dictionary> entities() {
    return all(OverlayKind.ENTITY);
  }

  /** Returns a copy of all waypoints by id, in no particular order. */
  public Map<String, Value.Dictionary> waypoints() {
    return all(OverlayKind.WAYPOINT);
  }

  /** Returns a copy of all annotations by id, in no particular order. */
  public Map<String, Value.Dictionary> annotations() {
    return all(OverlayKind.ANNOTATION);
  }

  private Map<String, Value.Dictionary> all(OverlayKind kind) {
    if (index != null) {
      return new LinkedHashMap<>(index.apply(kind));
    }
    Map<String, Value.Dictionary> all = new LinkedHashMap<>();
    forEach((key, value) -> {
      if (key.kind() == kind) {
        all.put(key.id(), value);
      }
    });
    return all;
  }

  /** Calls {@code action} for each entity, waypoint and annotation, in no particular order. */
  public void forEach(BiConsumer<OverlayKey, Value.Dictionary> action) {
    if (index != null) {
      for (OverlayKind kind : OverlayKind.values()) {
        index.apply(kind).forEach((id, value) -> action.accept(new OverlayKey(kind, id), value));
      }
      return;
    }
    store.forEach((Write<OverlayKey, Value.Dictionary> write) -> {
      if (!write.key().isShared()) {
        action.accept(write.key(), write.value());
      }
    });
  }

  /** Returns the total number of entries, including those of named maps, sets and counters. */
  public int size() {
    return size;
  }

  /**
   * Returns the version vector of the changes in this snapshot. Snapshots with equal vectors have
   * equal entries, also on different nodes, apart from writes that are not complete.
   */
  public VersionVector vector() {
    return store.vector();
  }

  /** Returns the store behind this snapshot. */
  public CausalStore<OverlayKey, Value.Dictionary> store() {
    return store;
  }

  @Override
  public String toString() {
    return "OverlaySnapshot[size=" + size() + "]";
  }
}
