package dev.starling.swarm.internal.state;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.SwarmEvent.OverlayChanged;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedKey;
import dev.starling.core.value.ValueMemory;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.RawStore;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.TaskTerm;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.loop.CoreAccess;
import dev.starling.swarm.internal.loop.PendingCalls;
import dev.starling.swarm.internal.loop.SharedIndex;
import dev.starling.swarm.internal.loop.SharedIndex.Draft;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Implements {@link Overlay}: passes writes to the core, and reads its latest snapshot. */
public final class OverlayView implements Overlay {
  private static final Value ID = Value.of("id");

  private final CoreAccess loop;
  private final SharedIndex index;
  private final EventHub events;
  private final OverlayWrites writes;

  /**
   * Creates a view of the core that {@code loop} runs.
   *
   * @param calls tracks writes until they are complete
   */
  public OverlayView(CoreAccess loop, EventHub events, PendingCalls calls, Locks locks) {
    this(loop, loop.shared(), events, new OverlayWrites(loop, calls, locks, "the overlay"));
  }

  private OverlayView(CoreAccess loop, SharedIndex index, EventHub events, OverlayWrites writes) {
    this.loop = loop;
    this.index = index;
    this.events = events;
    this.writes = writes;
  }

  @Override
  public Overlay guardedBy(Lease lease) {
    return new OverlayView(loop, index, events, writes.guardedBy(lease));
  }

  @Override
  public Overlay guardedBy(TaskTerm term) {
    return new OverlayView(loop, index, events, writes.guardedBy(term));
  }

  @Override
  public Overlay withAck(Ack ack, Duration timeout) {
    return new OverlayView(loop, index, events, writes.withAck(ack, timeout));
  }

  @Override
  public CompletionStage<Void> updateEntity(String id, Value.Dictionary entity) {
    return put(OverlayKind.ENTITY, id, entity);
  }

  @Override
  public CompletionStage<Void> updateEntities(Map<String, Value.Dictionary> entities) {
    Map<OverlayKey, Value.Dictionary> values = new LinkedHashMap<>();
    entities.forEach((id, entity) -> values.put(key(OverlayKind.ENTITY, id), present(entity)));
    List<Draft> drafts = new ArrayList<>();
    values.forEach((key, entity) -> drafts.add(index.draft(key, entity)));
    return writes.write(
        entities.values().stream().mapToLong(ValueMemory::bytes).sum(),
        drafts,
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
    Value given = waypoint.entries().getOrDefault(ID, waypoint.entries().get(Value.atom("id")));
    if (given == null) { // Generated here, so that the draft has it.
      Map<Value, Value> entries = new LinkedHashMap<>();
      entries.put(ID, Value.of(HexFormat.of().toHexDigits(loop.randomId())));
      entries.putAll(waypoint.entries());
      return addWaypoint(new Value.Dictionary(entries));
    }
    return writes.write(
        ValueMemory.bytes(waypoint),
        given instanceof Value.Text || given instanceof Value.Symbol
            ? drafts(key(OverlayKind.WAYPOINT, given.as(String.class)), waypoint)
            : List.of(),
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
    return index.snapshot();
  }

  @Override
  public Page<Map.Entry<String, Value.Dictionary>> page(OverlayKind kind, PageQuery query) {
    return Pages.of(index.entries(kind, query.prefix()), query, Map::entry);
  }

  @Override
  public int size(OverlayKind kind) {
    return index.entries(kind, "").size();
  }

  @Override
  public RawStore raw() {
    return new RawStoreView(writes, loop);
  }

  @Override
  public Subscription subscribe(Consumer<? super OverlayChanged> listener) {
    return events.subscribeToLatest(
        event -> event instanceof OverlayChanged,
        event -> listener.accept((OverlayChanged) event),
        "a subscriber of the overlay");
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
        },
        "a subscriber of the overlay, which can read snapshot() when it is told of the gap");
  }

  private CompletionStage<Void> put(OverlayKind kind, String id, Value.Dictionary value) {
    OverlayKey key = key(kind, id);
    return SharedKey.isShared(key)
        ? refuseId()
        : writes.put(key, present(value), drafts(key, value));
  }

  private CompletionStage<Boolean> remove(OverlayKind kind, String id) {
    OverlayKey key = key(kind, id);
    return SharedKey.isShared(key) ? refuseId() : writes.remove(key, drafts(key, null));
  }

  /** Fails as a write with any other bad id does, so that it is logged if nobody reads that. */
  private <T> CompletionStage<T> refuseId() {
    return writes.write(
        0,
        (overlay, now, outcome) -> {
          throw SharedKey.reservedId();
        });
  }

  private List<Draft> drafts(OverlayKey key, Value.@Nullable Dictionary value) {
    return List.of(index.draft(key, value));
  }

  private static OverlayKey key(OverlayKind kind, String id) {
    return new OverlayKey(kind, Objects.requireNonNull(id, "an id must not be null"));
  }

  private static Value.Dictionary present(Value.Dictionary value) {
    return Objects.requireNonNull(value, "a value must not be null");
  }
}
