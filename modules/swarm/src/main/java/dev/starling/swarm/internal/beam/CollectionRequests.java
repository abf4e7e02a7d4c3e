package dev.starling.swarm.internal.beam;

import dev.starling.core.api.Right;
import dev.starling.core.api.SwarmEvent.SharedChanged;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.SharedCounter;
import dev.starling.swarm.SharedSet;
import dev.starling.swarm.internal.state.SharedData;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The requests of BEAM nodes for shared counters and sets, whose first argument is the name. */
record CollectionRequests(SharedData shared, Executor reads) {
  void addTo(Requests requests) {
    requests
        .query("counter", 1, args -> counter(args.name(0)))
        .queryAsync("elements", 1, this::elements)
        .query("contains", 2, args -> Atom.of(set(args).contains(args.name(1))))
        .command(Right.WRITE, "count", 2, this::count)
        .command(Right.WRITE, "delete_counter", 1, args -> ok(counter(args).remove()))
        .command(Right.WRITE, "add", 2, args -> ok(set(args).add(args.name(1))))
        .command(Right.WRITE, "add", 3, args -> ok(set(args).add(args.name(1), lifeTime(args))))
        .command(Right.WRITE, "remove", 2, args -> ok(set(args).remove(args.name(1))));
  }

  private Term counter(String name) {
    return IntegerTerm.of(shared.counter(name).value());
  }

  private SharedCounter counter(RequestArguments args) {
    return shared.counter(args.name(0)).withAck(args.ack(), args.timeout());
  }

  private CompletionStage<Term> count(RequestArguments args) {
    return ok(counter(args).add(Terms.integer(args.term(1))));
  }

  private SharedSet<String> set(RequestArguments args) {
    return shared.set(args.name(0), String.class).withAck(args.ack(), args.timeout());
  }

  private CompletionStage<Term> elements(RequestArguments args) {
    SharedSet<String> set = set(args);
    // Counting tells the caller's locks of this read, which runs on another thread.
    var unused = set.size();
    return CompletableFuture.supplyAsync(
        () -> new ListTerm(set.elements().stream().<Term>map(BinaryTerm::utf8).toList()), reads);
  }

  private static Duration lifeTime(RequestArguments args) {
    return RequestArguments.duration(args.term(2));
  }

  private static CompletionStage<Term> ok(CompletionStage<?> written) {
    return written.thenApply(done -> Atom.OK);
  }

  /** Returns the message for a change of a map, a set or a counter. */
  Term message(SharedChanged change) {
    Term name = BinaryTerm.utf8(change.collection());
    return switch (change.kind()) {
      case MAP -> MapRequests.message(change);
      case SET ->
          TupleTerm.of(
              Atom.of(change.after() == null ? "remove" : "add"),
              name,
              BinaryTerm.utf8(change.key()));
      case COUNTER -> TupleTerm.of(Atom.of("counter"), name, counter(change.collection()));
    };
  }
}
