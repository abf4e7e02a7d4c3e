package dev.starling.swarm.internal;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.SwarmEvent.OverlayChanged;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueMemory;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.RawStore;
import dev.starling.swarm.Subscription;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Implements {@link Overlay}: passes writes to the core, and reads its latest snapshot. */
public final class OverlayView implements Overlay {
  private final CoreAccess loop;
  private final SharedIndex index;
  private final EventHub events;
  private final OverlayWrites writes;

  /**
   * Creates a view of the core that {@code loop} runs.
   *
   * @param calls tracks writes until they are complete
   */
  public OverlayView(CoreAccess loop, EventHub events, PendingCalls calls) {
    this.loop = loop;
    this.index = loop.shared();
    this.events = events;
    this.writes = new OverlayWrites(loop, calls);
  }

  @Override
  public CompletionStage<Void> updateEntity(String id, Value.Dictionary entity) {
    return put(OverlayKind.ENTITY, id, entity);
  }

  @Override
  public CompletionStage<Void> updateEntities(Map<String, Value.Dictionary> entities) {
    Map<OverlayKey, Value.Dictionary> values = new LinkedHashMap<>();
    entities.forEach((id, entity) -> values.put(new OverlayKey(OverlayKind.ENTITY, id), entity));
    return writes.write(
        entities.values().stream().mapToLong(ValueMemory::bytes).sum(),
        (overlay, now, outcome) -> {
          overlay.putAll(now, values, outcome);
          return null;
        });
  }

  @Override
  public CompletionStage<Boolean> removeEntity(String id) {
    return remove(OverlayKind.ENTITY, id);
  }

  @Override
  public CompletionStage<String> addWaypoint(Value.Dictionary waypoint) {
    return writes.write(
        ValueMemory.bytes(waypoint),
        (overlay, now, outcome) -> overlay.addWaypoint(now, waypoint, outcome));
  }

  @Override
  public CompletionStage<Boolean> removeWaypoint(String id) {
    return remove(OverlayKind.WAYPOINT, id);
  }

  @Override
  public CompletionStage<Void> addAnnotation(String id, Value.Dictionary annotation) {
    return put(OverlayKind.ANNOTATION, id, annotation);
  }

  @Override
  public CompletionStage<Boolean> removeAnnotation(String id) {
    return remove(OverlayKind.ANNOTATION, id);
  }

  @Override
  public OverlaySnapshot snapshot() {
    return loop.overlay();
  }

  @Override
  public Page<Map.Entry<String, Value.Dictionary>> page(OverlayKind kind, PageQuery query) {
    return Pages.of(index.entries(kind), query, Map::entry);
  }

  @Override
  public int size(OverlayKind kind) {
    return index.entries(kind).size();
  }

  @Override
  public RawStore raw() {
    return new RawStoreView(writes);
  }

  @Override
  public Subscription subscribe(
      Consumer<? super OverlayChanged> listener, Consumer<? super EventsMissed> missed) {
    return events.subscribe(
        event -> event instanceof OverlayChanged,
        event -> {
          if (event instanceof OverlayChanged change) {
            listener.accept(change);
          } else if (event instanceof EventsMissed gap) {
            missed.accept(gap);
          }
        });
  }

  private CompletionStage<Void> put(OverlayKind kind, String id, Value.Dictionary value) {
    return writes.put(new OverlayKey(kind, id), value);
  }

  private CompletionStage<Boolean> remove(OverlayKind kind, String id) {
    return writes.write(0, (overlay, now, outcome) -> overlay.remove(now, kind, id, outcome));
  }
}
