package dev.starling.swarm.internal.raxol;

import static dev.starling.swarm.internal.beam.RaxolRecords.with;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.beam.RaxolRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a Raxol overlay: a map with registers by id under {@code entities} and {@code
 * annotations}, and an OR-set under {@code waypoints}. New sets are copies of the existing one with
 * other content, since the representation of sets differs between releases of Elixir.
 */
record RaxolState(MapTerm state) {
  private static final MapTerm NO_ENTRIES = MapTerm.EMPTY;

  /** Tags the keys in the clock of the waypoints that hold {@link #receipts}. */
  private static final Atom RECEIPT = Atom.of("starling");

  /** A last-writer-wins register. The higher stamp wins, then the greater node name. */
  record Register(Term value, long stamp, Atom node) {
    private static final Term STRUCT = Atom.of("Elixir.Raxol.Swarm.CRDT.LWWRegister");

    static @Nullable Register read(@Nullable Term term) {
      return term instanceof MapTerm map
              && map.get("timestamp") instanceof IntegerTerm stamp
              && stamp.isLong()
              && map.get("node") instanceof Atom node
          ? new Register(
              map.entries().getOrDefault(Atom.of("value"), Atom.NIL), stamp.small(), node)
          : null;
    }

    boolean isNewerThan(Register other) {
      return stamp != other.stamp
          ? stamp > other.stamp
          : node.name().compareTo(other.node.name()) > 0;
    }

    boolean hasStampOf(@Nullable Register other) {
      return other != null && stamp == other.stamp && node.equals(other.node);
    }

    boolean hasValueOf(Register other) {
      return RaxolRecords.shared(value).equals(RaxolRecords.shared(other.value));
    }

    MapTerm toTerm() {
      return MapTerm.of(
          Atom.of("__struct__"),
          STRUCT,
          Atom.of("value"),
          value,
          Atom.of("timestamp"),
          IntegerTerm.of(stamp),
          Atom.of("node"),
          node);
    }
  }

  /** Returns the state, or null if the term is something else. */
  static @Nullable RaxolState read(@Nullable Term term) {
    return term instanceof MapTerm map
            && map.get("entities") instanceof MapTerm
            && map.get("annotations") instanceof MapTerm
            && map.get("waypoints") instanceof MapTerm waypoints
            && waypoints.get("entries") instanceof MapTerm
            && waypoints.get("removed") instanceof MapTerm removed
            && removed.get("map") instanceof MapTerm
        ? new RaxolState(map)
        : null;
  }

  Map<Term, Term> entities() {
    return map(state, "entities").entries();
  }

  Map<Term, Term> annotations() {
    return map(state, "annotations").entries();
  }

  /** Returns whether all entities and annotations have the known form. */
  boolean hasOnlyRegisters() {
    return Stream.concat(entities().values().stream(), annotations().values().stream())
        .allMatch(term -> Register.read(term) != null);
  }

  /** Returns whether the state includes an update of an entity or annotation. */
  boolean has(RaxolUpdate update) {
    MapTerm registers =
        map(state, update.kind() == OverlayKind.ENTITY ? "entities" : "annotations");
    return update.register().hasStampOf(Register.read(registers.get(update.id())));
  }

  /** Returns the keys of the entities and annotations. */
  Set<OverlayKey> keys() {
    Set<OverlayKey> keys = new HashSet<>();
    entities().keySet().forEach(id -> keys.add(key(OverlayKind.ENTITY, id)));
    annotations().keySet().forEach(id -> keys.add(key(OverlayKind.ANNOTATION, id)));
    return keys;
  }

  static OverlayKey key(OverlayKind kind, Term id) {
    return new OverlayKey(kind, RaxolRecords.text(id));
  }

  /** Returns the key of a waypoint; null if it has no id. */
  static @Nullable OverlayKey keyOf(MapTerm waypoint) {
    Term id = waypoint.get("id");
    return id == null ? null : key(OverlayKind.WAYPOINT, id);
  }

  /** Returns the waypoints that are not removed. */
  List<MapTerm> waypoints() {
    return waypointsNotRemovedIn(this);
  }

  /**
   * Returns the waypoints for which a later state has tombstones. A waypoint that is merely absent
   * does not count, because the overlay may have restarted.
   */
  Set<MapTerm> waypointsRemovedIn(RaxolState later) {
    Set<MapTerm> removed = new HashSet<>(waypoints());
    waypointsNotRemovedIn(later).forEach(removed::remove);
    later.waypoints().forEach(removed::remove);
    return removed;
  }

  private List<MapTerm> waypointsNotRemovedIn(RaxolState other) {
    MapTerm removed = map(map(other.waypointSet(), "removed"), "map");
    List<MapTerm> elements = new ArrayList<>();
    map(waypointSet(), "entries")
        .entries()
        .forEach((element, dots) -> {
          boolean isPresent =
              dots instanceof MapTerm set
                  && set.get("map") instanceof MapTerm content
                  && content.entries().keySet().stream().anyMatch(dot -> removed.get(dot) == null);
          if (isPresent && element instanceof MapTerm waypoint) {
            elements.add(waypoint);
          }
        });
    return elements;
  }

  List<Term> peers() {
    return state.get("peers") instanceof ListTerm peers ? peers.elements() : List.of();
  }

  /**
   * Returns, for each waypoint, the stamp of the newest write of the shared state that this overlay
   * has had. The overlay keeps them until it restarts, because it merges its clock by maximum.
   */
  Map<OverlayKey, Long> receipts() {
    Map<OverlayKey, Long> receipts = new HashMap<>();
    map(waypointSet(), "clock")
        .entries()
        .forEach((owner, count) -> {
          if (owner instanceof TupleTerm pair
              && pair.arity() == 2
              && pair.get(0).equals(RECEIPT)
              && count instanceof IntegerTerm stamp
              && stamp.isLong()) {
            receipts.put(key(OverlayKind.WAYPOINT, pair.get(1)), stamp.small());
          }
        });
    return receipts;
  }

  /** Adds {@link #receipts} to an {@linkplain #emptied empty} state. */
  MapTerm withReceipts(Map<OverlayKey, Long> receipts) {
    Map<Term, Term> clock = new TreeMap<>(Terms.KEY_ORDER);
    receipts.forEach((key, stamp) ->
        clock.put(TupleTerm.of(RECEIPT, BinaryTerm.utf8(key.id())), IntegerTerm.of(stamp)));
    return with(state, "waypoints", with(waypointSet(), "clock", new MapTerm(clock)));
  }

  /** Returns the same state without entries. */
  RaxolState emptied() {
    MapTerm none = with(map(waypointSet(), "removed"), "map", NO_ENTRIES);
    MapTerm set = with(with(waypointSet(), "entries", NO_ENTRIES), "removed", none);
    set = with(set, "clock", NO_ENTRIES);
    return new RaxolState(
        MapTerm.of(
            Atom.of("entities"),
            NO_ENTRIES,
            Atom.of("annotations"),
            NO_ENTRIES,
            Atom.of("waypoints"),
            set));
  }

  /** Returns the same state without entries, but with the peers. */
  RaxolState onlyPeers() {
    return new RaxolState(with(emptied().state, "peers", new ListTerm(peers())));
  }

  /**
   * Adds a waypoint to an {@linkplain #emptied empty} state. An overlay that merges it adds the
   * waypoint.
   *
   * @param owner the owner of the dot
   * @param count the number of the dot, which is never used for another waypoint
   */
  MapTerm withWaypoint(MapTerm waypoint, Atom owner, IntegerTerm count) {
    Term dot = TupleTerm.of(owner, count);
    MapTerm dots = with(map(waypointSet(), "removed"), "map", MapTerm.of(dot, ListTerm.EMPTY));
    MapTerm set = with(waypointSet(), "entries", MapTerm.of(waypoint, dots));
    return with(state, "waypoints", with(set, "clock", MapTerm.of(owner, count)));
  }

  private MapTerm waypointSet() {
    return map(state, "waypoints");
  }

  private static MapTerm map(MapTerm map, String key) {
    return map.get(key) instanceof MapTerm inner ? inner : NO_ENTRIES;
  }
}
