package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.SwarmEvent;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.FloatTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.beam.LocalSwarm;
import dev.starling.swarm.internal.beam.RequestArguments;
import dev.starling.swarm.internal.beam.Requests;
import dev.starling.swarm.internal.beam.Subscribers;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers the requests of {@code Raxol.Swarm.NodeMonitor}. */
final class RaxolMonitor {
  private static final double NANOS_PER_MILLI = 1e6;
  private static final String TOPIC = "Raxol.Swarm.NodeMonitor";
  private static final Atom SWARM_EVENT = Atom.of("swarm_event");

  private RaxolMonitor() {}

  static Requests requests(LocalSwarm swarm, Subscribers subscribers) {
    return new Requests(swarm.permissions())
        .query(
            "get_health",
            1,
            args ->
                swarm
                    .monitor()
                    .health(args.name(0))
                    .<Term>map(health -> TupleTerm.of(Atom.OK, record(health)))
                    .orElse(TupleTerm.of(Atom.of("error"), Atom.of("unknown"))))
        .query("list_healthy", 0, args -> names(swarm.monitor().healthy()))
        .query("list_suspect", 0, args -> names(swarm.monitor().suspect()))
        .query(
            "list_all",
            0,
            args ->
                new ListTerm(
                    swarm.monitor().all().stream().<Term>map(RaxolMonitor::record).toList()))
        .query("subscribe", 0, args -> subscribe(swarm, subscribers, args.caller()))
        .query("subscribe", 1, args -> subscribe(swarm, subscribers, args.subscriber()))
        .query("unsubscribe", 0, args -> unsubscribe(subscribers, args.caller()))
        .query("unsubscribe", 1, args -> unsubscribe(subscribers, args.subscriber()));
  }

  private static Term subscribe(LocalSwarm swarm, Subscribers subscribers, Pid pid) {
    subscribers.add(
        TOPIC, pid, listener -> swarm.monitor().subscribe(listener), RaxolMonitor::message);
    return Atom.OK;
  }

  private static Term unsubscribe(Subscribers subscribers, Pid pid) {
    subscribers.remove(TOPIC, pid);
    return Atom.OK;
  }

  private static @Nullable Term message(SwarmEvent event) {
    Term change = null;
    if (event instanceof SwarmEvent.NodeUp up) {
      change = TupleTerm.of(Atom.of("node_up"), Atom.of(up.node()));
    } else if (event instanceof SwarmEvent.NodeDown down) {
      change = TupleTerm.of(Atom.of("node_down"), Atom.of(down.node()));
    } else if (event instanceof SwarmEvent.StatusChange status && status.from() != null) {
      change =
          TupleTerm.of(
              Atom.of("status_change"),
              Atom.of(status.node()),
              RequestArguments.lowerCase(status.from()),
              RequestArguments.lowerCase(status.to()));
    }
    return change == null ? null : TupleTerm.of(SWARM_EVENT, change);
  }

  private static Term names(List<NodeHealth> nodes) {
    return new ListTerm(nodes.stream().<Term>map(health -> Atom.of(health.node())).toList());
  }

  /** Round-trip times are floats, since Raxol rounds them with a function that needs a float. */
  private static Term record(NodeHealth health) {
    long[] nanos = health.rtt().historyNanos();
    Term[] newestFirst = new Term[nanos.length];
    for (int i = 0; i < nanos.length; i++) {
      newestFirst[nanos.length - 1 - i] = FloatTerm.of(nanos[i] / NANOS_PER_MILLI);
    }
    return MapTerm.of(
        Atom.of("node"),
        Atom.of(health.node()),
        Atom.of("status"),
        RequestArguments.lowerCase(health.status()),
        Atom.of("rtt_history"),
        ListTerm.wrap(newestFirst),
        Atom.of("avg_rtt_ms"),
        FloatTerm.of(health.rtt().averageNanos() / NANOS_PER_MILLI),
        Atom.of("last_seen"),
        IntegerTerm.of(health.lastSeenMillis()),
        Atom.of("joined_at"),
        IntegerTerm.of(health.joinedAtMillis()));
  }
}
