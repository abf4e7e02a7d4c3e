package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.beam.RaxolRecords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Copies waypoints between the shared state and Raxol overlays. Unlike registers, waypoints have no
 * timestamps, and their tombstones no names. {@link RaxolState#receipts} tell a waypoint that an
 * overlay has removed from one that it has never had. Not thread-safe: {@link RaxolSync} holds the
 * lock.
 */
final class RaxolWaypoints {
  private static final Atom ADD = Atom.of("add_waypoint");
  private static final Atom REMOVE = Atom.of("remove_waypoint");

  private final RaxolOverlays overlays;
  private final RaxolWriter writer;

  /** The waypoints that Raxol nodes have. */
  private final Map<OverlayKey, MapTerm> known = new HashMap<>();

  /** The overlays whose second read is pending, by node. */
  private final Map<String, FirstRead> firstReads = new HashMap<>();

  /**
   * The waypoints of an overlay when it was attached.
   *
   * @param changedSince waypoints that this node has seen added or removed since then
   */
  private record FirstRead(Set<MapTerm> waypoints, Set<MapTerm> changedSince) {}

  RaxolWaypoints(RaxolOverlays overlays, RaxolWriter writer) {
    this.overlays = overlays;
    this.writer = writer;
  }

  Set<OverlayKey> keys() {
    return Set.copyOf(known.keySet());
  }

  void clear() {
    known.clear();
    firstReads.clear();
  }

  /**
   * Removes the waypoints that one of these overlays has had, and has removed or replaced while no
   * Starling node listened.
   *
   * @return their last values
   */
  Map<OverlayKey, Value.Dictionary> catchUp(Collection<RaxolState> states) {
    Map<OverlayKey, Value.Dictionary> gone = new HashMap<>();
    for (RaxolState state : states) {
      Map<OverlayKey, List<MapTerm>> theirs = new HashMap<>();
      for (MapTerm waypoint : state.waypoints()) {
        theirs.computeIfAbsent(RaxolState.keyOf(waypoint), any -> new ArrayList<>()).add(waypoint);
      }
      state
          .receipts()
          .forEach((key, stamp) -> {
            Value.Dictionary ours = writer.current(key);
            List<MapTerm> left = theirs.getOrDefault(key, List.of());
            if (ours != null
                && stamp.equals(writer.stamp(key))
                && (left.isEmpty()
                    || !left.stream().allMatch(one -> RaxolRecords.isSame(key, one, ours)))) {
              gone.put(key, ours);
            }
          });
    }
    for (OverlayKey key : gone.keySet()) {
      writer.removeWaypoint(key);
      export(key, null);
    }
    return gone;
  }

  /** Removes the results of {@link #catchUp} from an overlay, and returns its other waypoints. */
  List<MapTerm> without(Map<OverlayKey, Value.Dictionary> gone, String beam, List<MapTerm> theirs) {
    List<MapTerm> rest = new ArrayList<>();
    for (MapTerm waypoint : theirs) {
      OverlayKey key = RaxolState.keyOf(waypoint);
      Value.Dictionary removed = gone.get(key);
      if (key != null && removed != null && RaxolRecords.isSame(key, waypoint, removed)) {
        overlays.send(beam, List.of(TupleTerm.of(REMOVE, waypoint)));
      } else {
        rest.add(waypoint);
      }
    }
    return rest;
  }

  /** Tells overlays which writes of these waypoints they have had. Call it after sending them. */
  void sendReceipts(Collection<String> beams, Collection<OverlayKey> keys) {
    Map<OverlayKey, Long> receipts = new HashMap<>();
    for (OverlayKey key : keys) {
      // The stamp is read first: a write in between then leaves a receipt that is merely outdated.
      Long stamp = writer.stamp(key);
      Value.Dictionary ours = writer.current(key);
      MapTerm sent = known.get(key);
      if (stamp != null && ours != null && sent != null && RaxolRecords.isSame(key, sent, ours)) {
        receipts.put(key, stamp);
      }
    }
    beams.forEach(beam -> overlays.sendReceipts(beam, receipts));
  }

  /** Imports the new waypoints of an overlay. {@link #handleSecondRead} must follow. */
  void handleFirstRead(String beam, List<MapTerm> theirs) {
    for (MapTerm waypoint : theirs) {
      OverlayKey key = RaxolState.keyOf(waypoint);
      if (key == null) {
        continue;
      }
      if (writer.current(key) != null) {
        MapTerm other = known.putIfAbsent(key, waypoint);
        if (other != null && !other.equals(waypoint)) {
          overlays.send(beam, List.of(TupleTerm.of(REMOVE, waypoint)));
        }
      } else if (!Objects.equals(waypoint, known.get(key)) || writer.wasRefused(key)) {
        add(beam, waypoint);
      }
    }
    firstReads.put(beam, new FirstRead(Set.copyOf(theirs), new HashSet<>()));
  }

  /**
   * Applies what an overlay changed before it knew this node as a peer. Skips waypoints whose
   * changes this node has already seen, because those may be newer than the second read.
   */
  void handleSecondRead(String beam, List<MapTerm> theirs, Set<MapTerm> removed) {
    FirstRead first = firstReads.remove(beam);
    if (first == null) {
      return;
    }
    for (MapTerm waypoint : removed) {
      if (!first.changedSince.contains(waypoint)) {
        remove(beam, waypoint);
      }
    }
    for (MapTerm waypoint : theirs) {
      if (!first.waypoints.contains(waypoint) && !first.changedSince.contains(waypoint)) {
        add(beam, waypoint);
      }
    }
  }

  /** Stops waiting for the second read of an overlay. */
  void cancelSecondRead(String beam) {
    firstReads.remove(beam);
  }

  /** Sends an overlay the waypoints that it lacked at the first read, and has not got since. */
  void fill(String beam) {
    FirstRead first = Objects.requireNonNull(firstReads.get(beam));
    for (MapTerm waypoint : known.values()) {
      if (!first.waypoints.contains(waypoint) && first.changedSince.add(waypoint)) {
        overlays.addWaypoint(beam, waypoint);
      }
    }
    sendReceipts(List.of(beam), known.keySet());
  }

  /** Applies an operation of an overlay. Ignores unknown operations. */
  void apply(String beam, Term operation, MapTerm waypoint) {
    if (operation.equals(ADD)) {
      add(beam, waypoint);
    } else if (operation.equals(REMOVE)) {
      remove(beam, waypoint);
    }
  }

  private void add(String beam, MapTerm waypoint) {
    recordChange(waypoint);
    OverlayKey key = RaxolState.keyOf(waypoint);
    if (key != null) {
      MapTerm old = known.put(key, waypoint);
      if (old != null && !old.equals(waypoint)) {
        recordChange(old);
        overlays.sendToAll(TupleTerm.of(REMOVE, old));
      }
      overlays.forwardWaypoint(beam, waypoint);
      writer.write(key, waypoint);
    }
  }

  private void remove(String beam, MapTerm waypoint) {
    recordChange(waypoint);
    OverlayKey key = RaxolState.keyOf(waypoint);
    if (key != null && known.remove(key, waypoint)) {
      overlays.forward(beam, TupleTerm.of(REMOVE, waypoint));
      writer.removeWaypoint(key);
    }
  }

  /**
   * Sends a waypoint of the shared state to all overlays, unless they have it.
   *
   * @param value null if the waypoint was removed
   */
  void export(OverlayKey key, Value.@Nullable Dictionary value) {
    MapTerm old = known.get(key);
    if (old != null && value != null && RaxolRecords.isSame(key, old, value)) {
      return;
    }
    if (old != null) {
      recordChange(old);
      known.remove(key);
      overlays.sendToAll(TupleTerm.of(REMOVE, old));
    }
    if (value != null) {
      MapTerm next = RaxolRecords.of(key, value);
      Term id = old == null ? null : old.get("id");
      if (id != null) {
        next = RaxolRecords.with(next, "id", id);
      }
      recordChange(next);
      known.put(key, next);
      overlays.addWaypointToAll(next);
    }
  }

  private void recordChange(MapTerm waypoint) {
    firstReads.values().forEach(read -> read.changedSince.add(waypoint));
  }
}
