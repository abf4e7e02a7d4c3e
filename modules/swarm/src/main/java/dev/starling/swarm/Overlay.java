package dev.starling.swarm;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.SwarmEvent.OverlayChanged;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import dev.starling.swarm.internal.host.Conversions;
import dev.starling.swarm.internal.state.Pages;
import dev.starling.swarm.internal.state.SharedData;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The state that all nodes replicate: entities, waypoints and annotations, each identified by an id
 * of 1 to 255 bytes of UTF-8. Values have at most 64 KiB.
 *
 * <pre>{@code
 * record Truck(String driver, double speed) {}
 *
 * swarm.overlay().updateEntity("truck-7", new Truck("Ada", 82.5));
 * swarm.overlay().entities().forEach((id, truck) ->
 *     System.out.println(id + ": " + truck.number("speed") + " km/h"));
 * }</pre>
 *
 * <p>Every node reads and writes its own replica without coordination, and all replicas converge. A
 * write replaces the whole value. A removal deletes only the writes that its node had received; a
 * concurrent write survives. Of several concurrent writes, the one with the latest timestamp is
 * visible. A restricted leaf has only the entities and waypoints that it may read.
 *
 * <p>All threads of this node read a write as soon as the call has returned. It completes when it
 * is applied to the replica of this node, and is on disk if there is a {@linkplain
 * SwarmBuilder#dataDirectory data directory}. Only then do listeners and other nodes receive it;
 * {@link #withAck} waits for other nodes, too. Ids and values must not be null.
 *
 * <p>A write fails with an {@link dev.starling.core.api.OverlayException} if it is not accepted,
 * and with a {@link SwarmException} after the swarm was closed. Reads then no longer show it. If
 * the program does not read the failure, it is logged and appears in {@link Swarm#problems}.
 *
 * <p>Reads never block. Listeners run as described in {@link Swarm}.
 */
public interface Overlay {
  /** Same as {@link #withAck(Ack, Duration)} with a timeout of 10 s. */
  default Overlay withAck(Ack ack) {
    return withAck(ack, SharedData.ACK_TIMEOUT);
  }

  /**
   * Returns a view of the overlay whose writes complete only when enough nodes have them. The calls
   * do not wait, and this node shows a write at once.
   *
   * <p>If too few nodes confirm a write within {@code timeout}, or this node ends first, it fails
   * with {@link dev.starling.core.api.OutcomeUnknownException} and is not undone. Any other
   * exception means that it was not accepted.
   *
   * @throws IllegalArgumentException if {@code timeout} is below 1 ms
   */
  Overlay withAck(Ack ack, Duration timeout);

  /** Returns a view whose writes are under a lease, see {@link SharedMap#guardedBy(Lease)}. */
  Overlay guardedBy(Lease lease);

  /**
   * Same as {@link #guardedBy(Lease)} for a job or a shard, on other threads than that of its task.
   */
  Overlay guardedBy(TaskTerm term);

  /** Adds or replaces an entity. */
  CompletionStage<Void> updateEntity(String id, Value.Dictionary entity);

  /**
   * Same as {@link #updateEntity(String, Value.Dictionary)} for a record or a {@code Map}. It is
   * converted as in {@link Comms#send(String, Object, dev.starling.core.api.Priority)}.
   *
   * @throws ValueException if {@link Value#from(Object)} cannot convert it to a map
   */
  default CompletionStage<Void> updateEntity(String id, Object recordOrMap) {
    return updateEntity(id, dictionary(recordOrMap, Conversions::toValue));
  }

  /** Adds or replaces several entities, given by id: either all or none. */
  CompletionStage<Void> updateEntities(Map<String, Value.Dictionary> entities);

  /** Removes an entity. Completes with false if there was none. */
  CompletionStage<Boolean> removeEntity(String id);

  /**
   * Adds or replaces a waypoint. Its id is the text under the key {@code id}, which may be an atom;
   * if that key is absent, an id is generated and added to the value.
   *
   * @return completes with the id
   */
  CompletionStage<String> addWaypoint(Value.Dictionary waypoint);

  /**
   * Same as {@link #addWaypoint(Value.Dictionary)} for a record or a {@code Map}.
   *
   * @throws ValueException if {@link Value#from(Object)} cannot convert it to a map
   */
  default CompletionStage<String> addWaypoint(Object recordOrMap) {
    return addWaypoint(dictionary(recordOrMap, Conversions::toWaypoint));
  }

  /** Removes a waypoint. Completes with false if there was none. */
  CompletionStage<Boolean> removeWaypoint(String id);

  /** Adds or replaces an annotation. Fails if the id begins with U+001F, which is reserved. */
  CompletionStage<Void> addAnnotation(String id, Value.Dictionary annotation);

  /** Removes an annotation. Completes with false if there was none. */
  CompletionStage<Boolean> removeAnnotation(String id);

  /** Returns the current state. The snapshot is immutable and cheap to take. */
  OverlaySnapshot snapshot();

  /** Returns a copy of all entities by id, as {@link OverlaySnapshot#entities} does. */
  default Map<String, Value.Dictionary> entities() {
    return snapshot().entities();
  }

  /** Returns a copy of all waypoints by id, as {@link OverlaySnapshot#waypoints} does. */
  default Map<String, Value.Dictionary> waypoints() {
    return snapshot().waypoints();
  }

  /** Returns a copy of all annotations by id, as {@link OverlaySnapshot#annotations} does. */
  default Map<String, Value.Dictionary> annotations() {
    return snapshot().annotations();
  }

  /** Returns some entries of a kind, by id. The time depends on the page, not on their number. */
  default Page<Map.Entry<String, Value.Dictionary>> page(OverlayKind kind, PageQuery query) {
    return Pages.ofAll(all(kind).entrySet(), Map.Entry::getKey, query);
  }

  /** Returns the number of entries of a kind. Takes constant time. */
  default int size(OverlayKind kind) {
    return all(kind).size();
  }

  /** Returns access to all shared data as it is stored, for backups. */
  RawStore raw();

  private static Value.Dictionary dictionary(Object object, Function<Object, Value> convert) {
    if (convert.apply(Objects.requireNonNull(object, "the value is null"))
        instanceof Value.Dictionary map) {
      return map;
    }
    throw new ValueException(
        "found a "
            + object.getClass().getTypeName()
            + "; accepted: a Map, or a record that becomes one",
        null);
  }

  private Map<String, Value.Dictionary> all(OverlayKind kind) {
    return switch (kind) {
      case ENTITY -> snapshot().entities();
      case WAYPOINT -> snapshot().waypoints();
      case ANNOTATION -> snapshot().annotations();
    };
  }

  /**
   * Calls {@code listener} for every change from now on, including local ones. While it is too
   * slow, the changes of each entry are combined into one, so it still gets the latest value.
   */
  default Subscription subscribe(Consumer<? super OverlayChanged> listener) {
    return subscribe(listener, missed -> {});
  }

  /**
   * Same as {@link #subscribe(Consumer)}, but a slow listener loses changes, and {@code missed} is
   * called. Read {@link #snapshot} then: it includes them.
   */
  Subscription subscribe(
      Consumer<? super OverlayChanged> listener, Consumer<? super EventsMissed> missed);
}
