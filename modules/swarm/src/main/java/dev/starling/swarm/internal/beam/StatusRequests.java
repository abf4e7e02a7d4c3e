package dev.starling.swarm.internal.beam;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.port.Now;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.loop.CoreLoop;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * The requests with which a client chooses a node, and moves from one to another. Used on the event
 * loop.
 */
public final class StatusRequests {
  private static final Atom LEAVING = Atom.of("leaving");

  private final CoreLoop loop;

  /** Has its own places, so that other subscribers cannot keep a client from its handover. */
  private final Subscribers watchers;

  private final Set<Consumer<Term>> listeners = new LinkedHashSet<>();

  public StatusRequests(ErlNode node, CoreLoop loop) {
    this.loop = loop;
    this.watchers = new Subscribers(node);
  }

  /** Adds all requests to {@code requests}. */
  public void addTo(Requests requests) {
    requests
        .queryAsync("status", 0, args -> ask(this::status))
        .query("watch_leaving", 1, this::watchLeaving)
        .queryAsync("data_version", 0, args -> ask((core, now) -> version(core)))
        .queryAsync("has_version", 1, this::hasVersion);
  }

  /** This node has begun to leave. */
  public void handleLeaving() {
    List.copyOf(listeners).forEach(listener -> listener.accept(LEAVING));
  }

  private CompletionStage<Term> ask(BiFunction<SwarmCore, Now, Term> question) {
    CompletableFuture<Term> answer = new CompletableFuture<>();
    loop.input((core, now) -> {
      Term term = question.apply(core, now);
      loop.afterInput(() -> answer.complete(term));
    });
    return answer;
  }

  private Term status(SwarmCore core, Now now) {
    List<Term> members =
        loop.nodes().stream()
            .filter(node -> node.kind() == PeerKind.STARLING && node.status() != NodeStatus.DOWN)
            .<Term>map(node -> Atom.of(node.node()))
            .toList();
    return MapTerm.of(
        Atom.of("state"),
        state(core, now),
        Atom.of("swarm"),
        BinaryTerm.utf8(core.sessions().swarmName()),
        Atom.of("members"),
        new ListTerm(members));
  }

  private static Atom state(SwarmCore core, Now now) {
    if (core.lifecycle().isLeaving()) {
      return LEAVING;
    } else if (!core.lifecycle().knowsSwarm()) {
      return Atom.of("joining");
    }
    return Atom.of(core.lifecycle().readiness(now).isReady() ? "ready" : "unready");
  }

  private Term watchLeaving(RequestArguments args) {
    watchers.<Term>add(
        LEAVING,
        args.pid(0),
        listener -> {
          listeners.add(listener);
          return () -> listeners.remove(listener);
        },
        StarlingRequests::event);
    return Atom.OK;
  }

  private static Term version(SwarmCore core) {
    return MapRequests.toTerm(
        core.overlay().staged().vector().toMap(),
        replica ->
            TupleTerm.of(BinaryTerm.utf8(replica.node()), IntegerTerm.of(replica.incarnation())),
        counter -> IntegerTerm.of(counter));
  }

  private CompletionStage<Term> hasVersion(RequestArguments args) {
    if (!(args.term(0) instanceof MapTerm version)) {
      throw args.wrong(0, "an answer to data_version");
    }
    Map<Replica, Long> counters = new HashMap<>();
    version
        .entries()
        .forEach((replica, counter) -> counters.put(replica(replica), Terms.integer(counter)));
    VersionVector wanted = VersionVector.of(counters);
    return ask((core, now) -> Atom.of(core.overlay().copies().has(wanted)));
  }

  private static Replica replica(Term term) {
    TupleTerm pair = Terms.tuple(term, 2);
    return Replica.of(Terms.text(pair.get(0)), Terms.integer(pair.get(1)));
  }
}
