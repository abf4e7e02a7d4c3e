package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Right;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.beam.LocalSwarm;
import dev.starling.swarm.internal.beam.RaxolRecords;
import dev.starling.swarm.internal.beam.RequestArguments;
import dev.starling.swarm.internal.beam.Requests;
import dev.starling.swarm.internal.beam.Subscribers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Answers the requests of {@code Raxol.Swarm.TacticalOverlay}. */
final class RaxolOverlay {
  private static final String TOPIC = "Raxol.Swarm.TacticalOverlay";
  private static final Atom OVERLAY_EVENT = Atom.of("overlay_event");

  private final LocalSwarm swarm;
  private final Subscribers subscribers;
  private final Executor reads;

  /**
   * @param reads converts large parts of the shared state
   */
  RaxolOverlay(LocalSwarm swarm, Subscribers subscribers, Executor reads) {
    this.swarm = swarm;
    this.subscribers = subscribers;
    this.reads = reads;
  }

  /**
   * @param sync receives the changes of Raxol nodes
   */
  Requests requests(RaxolSync sync) {
    return sync.addTo(new Requests(swarm.permissions()))
        .queryAsync(
            "get_all_entities",
            0,
            args -> read(state -> records(OverlayKind.ENTITY, state.entities())))
        .queryAsync(
            "get_all_waypoints",
            0,
            args -> read(state -> records(OverlayKind.WAYPOINT, state.waypoints())))
        .queryAsync("get_overlay_state", 0, args -> read(this::state))
        .query("subscribe", 0, args -> subscribe(args.caller()))
        .query("subscribe", 1, args -> subscribe(args.subscriber()))
        .command(Right.WRITE, "update_entity", 2, this::updateEntity)
        .command(
            Right.WRITE, "add_waypoint", 1, args -> ok(swarm.overlay().addWaypoint(args.map(0))))
        .command(
            Right.WRITE,
            "remove_waypoint",
            1,
            args -> ok(swarm.overlay().removeWaypoint(RaxolRecords.text(args.term(0)))))
        .command(
            Right.WRITE,
            "add_annotation",
            2,
            args -> ok(swarm.overlay().addAnnotation(RaxolRecords.text(args.term(0)), args.map(1))))
        .command(Right.WRITE, "receive_delta", 2, args -> sync.received(args.term(0), args.term(1)))
        .command(
            Right.WRITE, "receive_full_state", 2, args -> sync.received(args.term(0), args.term(1)))
        // The peers are the members of the swarm.
        .query("set_peers", 1, args -> Atom.OK);
  }

  private CompletionStage<Term> updateEntity(RequestArguments args) {
    Term id = args.term(0);
    Value.Dictionary entity = RaxolRecords.entity(id, args.map(1), swarm.self());
    return ok(swarm.overlay().updateEntity(RaxolRecords.text(id), entity));
  }

  private static CompletionStage<Term> ok(CompletionStage<?> write) {
    return write.thenApply(done -> Atom.OK);
  }

  /** Takes the snapshot now, so that it includes what the caller has written before. */
  private CompletionStage<Term> read(Function<OverlaySnapshot, Term> view) {
    OverlaySnapshot snapshot = swarm.overlay().snapshot();
    return CompletableFuture.supplyAsync(() -> view.apply(snapshot), reads);
  }

  private static Term records(OverlayKind kind, Map<String, Value.Dictionary> entries) {
    List<Term> records = new ArrayList<>(entries.size());
    entries.forEach((id, value) -> records.add(RaxolRecords.of(new OverlayKey(kind, id), value)));
    return new ListTerm(records);
  }

  private Term state(OverlaySnapshot snapshot) {
    return MapTerm.of(
        Atom.of("entities"),
        byId(OverlayKind.ENTITY, snapshot.entities()),
        Atom.of("waypoints"),
        records(OverlayKind.WAYPOINT, snapshot.waypoints()),
        Atom.of("annotations"),
        byId(OverlayKind.ANNOTATION, snapshot.annotations()),
        Atom.of("node_id"),
        Atom.of(swarm.self()),
        Atom.of("peers"),
        new ListTerm(
            swarm.monitor().all().stream()
                .filter(NodeHealth::connected)
                .<Term>map(health -> Atom.of(health.node()))
                .toList()));
  }

  private static Term byId(OverlayKind kind, Map<String, Value.Dictionary> entries) {
    Map<Term, Term> records = new TreeMap<>(Terms.KEY_ORDER);
    entries.forEach((id, value) ->
        records.put(RaxolRecords.id(id, value), RaxolRecords.of(new OverlayKey(kind, id), value)));
    return new MapTerm(records);
  }

  private Term subscribe(Pid pid) {
    subscribers.add(
        TOPIC, pid, listener -> swarm.overlay().subscribe(listener), RaxolOverlay::message);
    return Atom.OK;
  }

  /**
   * Raxol has no event for the removal of an entity or annotation, because it cannot remove any.
   */
  private static @Nullable Term message(SwarmEvent event) {
    if (!(event instanceof SwarmEvent.OverlayChanged change)) {
      return null;
    }
    Value.Dictionary before = change.before();
    Value.Dictionary after = change.after();
    if (after == null) {
      return change.kind() == OverlayKind.WAYPOINT && before != null
          ? event("waypoint_removed", RaxolRecords.id(change.id(), before))
          : null;
    }
    Term id = RaxolRecords.id(change.id(), after);
    Term record = RaxolRecords.of(new OverlayKey(change.kind(), change.id()), after);
    return switch (change.kind()) {
      case ENTITY -> event("entity_updated", id, record);
      case WAYPOINT -> event("waypoint_added", record);
      case ANNOTATION -> event("annotation_added", id, record);
    };
  }

  private static Term event(String name, Term... details) {
    List<Term> elements = new ArrayList<>(List.of(details));
    elements.add(0, Atom.of(name));
    return TupleTerm.of(OVERLAY_EVENT, new TupleTerm(elements));
  }
}
