package dev.starling.swarm.internal.beam;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.Voters;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.FloatTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.Self;
import java.util.function.Supplier;

/**
 * The requests {@code node}, {@code nodes} and {@code voters}, which describe this node and the
 * others.
 */
public final class NodeRequests {
  private NodeRequests() {}

  public static void addTo(Requests requests, Supplier<Self> self, LocalSwarm swarm) {
    requests
        .query("node", 0, args -> node(self.get()))
        .query("voters", 0, args -> voters(swarm.topology().voters()))
        .query(
            "nodes",
            0,
            args ->
                new ListTerm(
                    swarm.monitor().all().stream().<Term>map(NodeRequests::health).toList()));
  }

  private static Term node(Self self) {
    return MapTerm.of(
        Atom.of("name"),
        Atom.of(self.name()),
        Atom.of("kind"),
        Atom.of("starling"),
        Atom.of("version"),
        BinaryTerm.utf8(self.version()),
        Atom.of("incarnation"),
        IntegerTerm.of(self.incarnation()),
        Atom.of("creation"),
        IntegerTerm.of(self.creation()),
        Atom.of("hidden"),
        Atom.of(self.hidden()));
  }

  private static Term voters(Voters voters) {
    return MapTerm.of(
        Atom.of("wanted"),
        IntegerTerm.of(voters.wanted()),
        Atom.of("version"),
        IntegerTerm.of(voters.version()),
        Atom.of("seats"),
        new ListTerm(voters.seats().stream().map(NodeRequests::seat).toList()),
        Atom.of("why_no_commander"),
        BinaryTerm.utf8(voters.whyNoCommander()));
  }

  private static Term seat(Voters.Voter voter) {
    return MapTerm.of(
        Atom.of("node"),
        BinaryTerm.utf8(voter.node()),
        Atom.of("state"),
        RequestArguments.lowerCase(voter.state()));
  }

  private static Term health(NodeHealth health) {
    return MapTerm.of(
        Atom.of("node"),
        Atom.of(health.node()),
        Atom.of("kind"),
        RequestArguments.lowerCase(health.kind()),
        Atom.of("status"),
        RequestArguments.lowerCase(health.status()),
        Atom.of("last_rtt_us"),
        health.rtt().isEmpty() ? Atom.NIL : IntegerTerm.of(health.rtt().lastNanos() / 1_000),
        Atom.of("loss"),
        FloatTerm.of(health.loss()),
        Atom.of("last_seen_ms"),
        IntegerTerm.of(health.lastSeenMillis()));
  }
}
