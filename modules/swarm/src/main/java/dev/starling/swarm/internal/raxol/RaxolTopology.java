package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.Right;
import dev.starling.core.api.Role;
import dev.starling.core.api.TopologyNode;
import dev.starling.erldist.support.Delays;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.beam.LocalSwarm;
import dev.starling.swarm.internal.beam.RequestArguments;
import dev.starling.swarm.internal.beam.Requests;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Answers the requests of {@code Raxol.Swarm.Topology}. */
final class RaxolTopology {
  private static final Atom ERROR = Atom.of("error");

  /** Raxol's caller exits after 5 s, and a promoted node may take longer to command. */
  private static final Duration LONGEST_PROMOTION = Duration.ofSeconds(4);

  private RaxolTopology() {}

  static Requests requests(LocalSwarm swarm) {
    return new Requests(swarm.permissions())
        .query("get_role", 0, args -> RequestArguments.lowerCase(swarm.topology().role()))
        .query(
            "get_commander",
            0,
            args ->
                swarm
                    .topology()
                    .commander()
                    .<Term>map(commander -> TupleTerm.of(Atom.OK, Atom.of(commander.node())))
                    .orElse(TupleTerm.of(ERROR, Atom.of("no_commander"))))
        .query(
            "list_nodes",
            0,
            args ->
                new ListTerm(
                    swarm.topology().nodes().stream()
                        .<Term>map(node ->
                            TupleTerm.of(
                                Atom.of(node.node()), RequestArguments.lowerCase(node.role())))
                        .toList()))
        .query("node_count", 0, args -> IntegerTerm.of(swarm.topology().nodeCount()))
        .command(
            Right.LEAD,
            "promote",
            2,
            args -> promote(swarm, args.name(0), args.constant(1, Role.class)))
        .command(
            Right.LEAD,
            "request_role",
            1,
            args -> promote(swarm, swarm.self(), args.constant(0, Role.class)))
        // The members are known without these notifications.
        .query("node_joined", 1, args -> Atom.OK)
        .query("node_left", 1, args -> Atom.OK);
  }

  private static CompletionStage<Term> promote(LocalSwarm swarm, String node, Role role) {
    if (swarm.topology().nodes().stream().map(TopologyNode::node).noneMatch(node::equals)) {
      return CompletableFuture.completedFuture(TupleTerm.of(ERROR, Atom.of("unknown_node")));
    }
    CompletableFuture<Term> reply =
        swarm.topology().promote(node, role).<Term>thenApply(done -> Atom.OK).toCompletableFuture();
    if (role == Role.COMMANDER) {
      var _ = Delays.after(LONGEST_PROMOTION, () -> reply.complete(Atom.OK));
    }
    return reply;
  }
}
