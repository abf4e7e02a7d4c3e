package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.OverlayKey;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/** The overlays of Raxol nodes with which this node shares its data. Sends changes to them. */
final class RaxolOverlays {
  static final String MODULE = "Elixir.Raxol.Swarm.TacticalOverlay";

  private static final int BATCH = 500;

  private final LocalProcess process;
  private final Atom self;

  /**
   * Owner of the dots of waypoints. No node has this name, so that Raxol never creates the same.
   */
  private final Atom dotOwner;

  private long lastDot = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());

  private final Map<String, Attached> overlays = new ConcurrentSkipListMap<>();

  private record Attached(RaxolState empty, RaxolClock clock, Reference monitor) {}

  /**
   * @param process sends to the overlays, and is notified when one ends
   */
  RaxolOverlays(LocalProcess process, Atom self) {
    this.process = process;
    this.self = self;
    this.dotOwner = Atom.of("starling " + self.name());
  }

  void add(String beam, RaxolState state, RaxolClock clock) {
    overlays.put(beam, new Attached(state.emptied(), clock, process.monitor(MODULE, beam)));
  }

  /** Returns the clock of each overlay, by node. */
  Map<String, RaxolClock> clocks() {
    Map<String, RaxolClock> clocks = new TreeMap<>();
    overlays.forEach((beam, overlay) -> clocks.put(beam, overlay.clock));
    return clocks;
  }

  void remove(String beam) {
    Attached overlay = overlays.remove(beam);
    if (overlay != null) {
      process.demonitor(overlay.monitor);
    }
  }

  boolean contains(String beam) {
    return overlays.containsKey(beam);
  }

  Set<String> nodes() {
    return Set.copyOf(overlays.keySet());
  }

  int count() {
    return overlays.size();
  }

  /**
   * Adds this node to the peers, to which an overlay sends its changes.
   *
   * @param present the peers that it has
   */
  void introduce(String beam, List<Term> present) {
    if (present.contains(self)) {
      return;
    }
    List<Term> peers = new ArrayList<>(present);
    overlays.keySet().stream()
        .filter(other -> !other.equals(beam))
        .map(Atom::of)
        .filter(other -> !peers.contains(other))
        .forEach(peers::add);
    peers.add(self);
    cast(beam, TupleTerm.of(Atom.of("set_peers"), new ListTerm(peers)));
  }

  void send(String beam, List<Term> operations) {
    for (int i = 0; i < operations.size(); i += BATCH) {
      List<Term> batch = operations.subList(i, Math.min(i + BATCH, operations.size()));
      cast(beam, TupleTerm.of(Atom.of("receive_delta"), self, new ListTerm(batch)));
    }
  }

  void sendToAll(Term operation) {
    overlays.keySet().forEach(beam -> send(beam, List.of(operation)));
  }

  /** Sends a change of one overlay to the others, which may not know each other. */
  void forward(String source, Term operation) {
    for (String beam : overlays.keySet()) {
      if (!beam.equals(source)) {
        send(beam, List.of(operation));
      }
    }
  }

  void update(String beam, List<RaxolUpdate> updates) {
    Attached overlay = overlays.get(beam);
    if (overlay != null) {
      send(beam, updates.stream().map(update -> update.toTerm(overlay.clock)).toList());
    }
  }

  void updateAll(List<RaxolUpdate> updates) {
    overlays.keySet().forEach(beam -> update(beam, updates));
  }

  /**
   * Sends a write of one overlay to the others, and also to itself if the entry has several ids.
   */
  void forwardUpdates(String source, List<RaxolUpdate> updates) {
    for (String beam : overlays.keySet()) {
      if (!beam.equals(source) || updates.size() > 1) {
        update(beam, updates);
      }
    }
  }

  /** See {@link RaxolState#receipts}. */
  void sendReceipts(String beam, Map<OverlayKey, Long> receipts) {
    Attached overlay = overlays.get(beam);
    if (overlay != null && !receipts.isEmpty()) {
      MapTerm state = overlay.empty.withReceipts(receipts);
      cast(beam, TupleTerm.of(Atom.of("receive_full_state"), self, state));
    }
  }

  void addWaypoint(String beam, MapTerm waypoint) {
    Attached overlay = overlays.get(beam);
    if (overlay != null) {
      IntegerTerm count = IntegerTerm.of(++lastDot);
      cast(
          beam,
          TupleTerm.of(
              Atom.of("receive_full_state"),
              self,
              overlay.empty.withWaypoint(waypoint, dotOwner, count)));
    }
  }

  void addWaypointToAll(MapTerm waypoint) {
    overlays.keySet().forEach(beam -> addWaypoint(beam, waypoint));
  }

  void forwardWaypoint(String source, MapTerm waypoint) {
    for (String beam : overlays.keySet()) {
      if (!beam.equals(source)) {
        addWaypoint(beam, waypoint);
      }
    }
  }

  private void cast(String beam, Term request) {
    process.send(MODULE, beam, TupleTerm.of(Atom.of("$gen_cast"), request));
  }
}
