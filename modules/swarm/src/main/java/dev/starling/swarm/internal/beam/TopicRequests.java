package dev.starling.swarm.internal.beam;

import dev.starling.core.api.Codec;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Right;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.Receipt;
import dev.starling.swarm.TopicEvent;
import dev.starling.swarm.TopicSubscription;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The requests of BEAM nodes for topics. */
record TopicRequests(LocalSwarm swarm, Executor reads) {
  static final Atom TOPIC = Atom.of("topic");

  private static final Codec<Value> VALUES = Codec.of(Value.class);

  /** The caller blocks, and only a receipt with a timeout does not wait for silent nodes. */
  private static final Duration LONGEST_WAIT = Duration.ofDays(365);

  void addTo(Requests requests) {
    requests
        .command(Right.SEND, "publish", 2, args -> publish(args, Priority.HIGH))
        .command(Right.SEND, "publish", 3, args -> publish(args, args.constant(2, Priority.class)))
        .command(Right.SEND, "publish", 4, this::publishWithin)
        .queryAsync("topics", 0, args -> CompletableFuture.supplyAsync(this::list, reads));
  }

  private Term list() {
    return MapRequests.toTerm(swarm.topics().list(), BinaryTerm::utf8, TopicRequests::nodes);
  }

  private static Term nodes(Collection<String> names) {
    return new ListTerm(names.stream().<Term>map(Atom::of).toList());
  }

  private CompletionStage<Term> publish(RequestArguments args, Priority priority) {
    return publish(args, priority, LONGEST_WAIT);
  }

  private CompletionStage<Term> publishWithin(RequestArguments args) {
    return publish(args, args.constant(2, Priority.class), RequestArguments.duration(args.term(3)));
  }

  private CompletionStage<Term> publish(RequestArguments args, Priority priority, Duration wait) {
    return swarm
        .topics()
        .topic(args.name(0), Speakers.publisher(swarm, args.node()), VALUES)
        .publish(args.value(1), priority, wait)
        .thenApply(TopicRequests::receipt);
  }

  private static Term receipt(Receipt receipt) {
    return TupleTerm.of(
        Atom.OK, MapRequests.toTerm(receipt.outcomes(), Atom::of, TopicRequests::outcome));
  }

  private static Term outcome(SendOutcome outcome) {
    if (outcome.kind() == SendOutcome.Kind.QUEUED) {
      return TupleTerm.of(Atom.of("error"), Atom.of("queued"));
    }
    SendOutcome.Reason reason = outcome.reason();
    return reason == null
        ? RequestArguments.lowerCase(outcome.kind())
        : TupleTerm.of(Atom.of("error"), RequestArguments.lowerCase(reason));
  }

  /** Passes on the event for each message and each gap. They name the topic as it was given. */
  TopicSubscription listen(Term given, boolean withVia, Consumer<Term> events) {
    String name = RequestArguments.nameOf(given);
    if (name == null) {
      throw new IllegalArgumentException("the name of a topic is an atom or text");
    }
    return swarm
        .topics()
        .topic(name, VALUES)
        .listen(event -> {
          if (event instanceof TopicEvent.Message<Value> message) {
            Term value = ValueCodec.toTerm(message.value());
            Term content = TupleTerm.of(TOPIC, given, Atom.of(message.from()), value);
            events.accept(withVia ? Via.wrap(message.via(), content) : content);
          } else if (event instanceof TopicEvent.Missed<Value> missed) {
            Term count = missed.count() == 0 ? Atom.of("unknown") : IntegerTerm.of(missed.count());
            events.accept(TupleTerm.of(Atom.of("missed"), TupleTerm.of(TOPIC, given), count));
          }
        });
  }
}
