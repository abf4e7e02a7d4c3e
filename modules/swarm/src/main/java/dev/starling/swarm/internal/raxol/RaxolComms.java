package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.Link;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Right;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.beam.LocalSwarm;
import dev.starling.swarm.internal.beam.RequestArguments;
import dev.starling.swarm.internal.beam.Requests;
import dev.starling.swarm.internal.beam.Speakers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Answers the requests of {@code Raxol.Swarm.CommsManager}. */
final class RaxolComms {
  private RaxolComms() {}

  static Requests requests(LocalSwarm swarm) {
    return new Requests(swarm.permissions())
        .command(
            Right.SEND, "send", 3, args -> send(swarm, args, 0, args.constant(2, Priority.class)))
        .command(Right.SEND, "send_msg", 2, args -> send(swarm, args, 0, Priority.NORMAL))
        .command(Right.SEND, "send_msg", 3, args -> sendMessage(swarm, args))
        .query(
            "get_link_quality",
            1,
            args -> RequestArguments.lowerCase(swarm.comms().quality(args.name(0))))
        .query("get_all_links", 0, args -> links(swarm))
        // The links are measured without these notifications.
        .query("update_link", 2, args -> Atom.OK)
        .query("mark_disconnected", 1, args -> Atom.OK);
  }

  /**
   * Accepts {@code (Node, Message, Priority)} as in Raxol's guide, and {@code (Server, Node,
   * Message)} as in its code.
   */
  private static CompletionStage<Term> sendMessage(LocalSwarm swarm, RequestArguments args) {
    boolean startsWithServer = !args.name(0).contains("@");
    return startsWithServer
        ? send(swarm, args, 1, Priority.NORMAL)
        : send(swarm, args, 0, args.constant(2, Priority.class));
  }

  private static CompletionStage<Term> send(
      LocalSwarm swarm, RequestArguments args, int node, Priority priority) {
    Value message = args.value(node + 1);
    return Speakers.send(swarm, args.node(), args.name(node), message, priority)
        .outcome()
        .thenApply(RaxolComms::answer);
  }

  /** As in Raxol, it is not an error if the link is too bad for the priority. */
  private static Term answer(SendOutcome outcome) {
    SendOutcome.Reason reason = outcome.reason();
    if (reason == null || reason == SendOutcome.Reason.LINK_POOR) {
      return Atom.OK;
    }
    boolean unreachable =
        reason == SendOutcome.Reason.NOT_CONNECTED || reason == SendOutcome.Reason.UNKNOWN_NODE;
    return TupleTerm.of(
        Atom.of("error"),
        unreachable ? Atom.of("disconnected") : RequestArguments.lowerCase(reason));
  }

  private static Term links(LocalSwarm swarm) {
    List<Term> entries = new ArrayList<>();
    for (Link link : swarm.comms().links()) {
      entries.add(Atom.of(link.node()));
      entries.add(RequestArguments.lowerCase(link.quality()));
    }
    return MapTerm.of(entries.toArray(new Term[0]));
  }
}
