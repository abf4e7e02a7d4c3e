package dev.starling.swarm.internal.beam;

import dev.starling.core.api.SwarmEvent.SharedChanged;
import dev.starling.core.api.Value;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.internal.state.SharedData;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The requests of {@link StarlingRequests} whose first argument is the name of a shared map, as
 * text, instead of a kind of entry.
 */
record MapRequests(SharedData shared) {
  boolean isMap(RequestArguments args) {
    return args.term(0) instanceof BinaryTerm;
  }

  private SharedMap<String, Value> map(RequestArguments args) {
    return shared.map(args.name(0), String.class, Value.class).withAck(args.ack(), args.timeout());
  }

  Term get(RequestArguments args) {
    return toTerm(map(args).get(args.name(1)));
  }

  static Term toTerm(Optional<Value> found) {
    return found
        .<Term>map(value -> TupleTerm.of(Atom.OK, ValueCodec.toTerm(value)))
        .orElse(Atom.of("error"));
  }

  CompletionStage<Term> all(RequestArguments args, String prefix, Executor reads) {
    SharedMap<String, Value> map = map(args);
    // Counting tells the caller's locks of this read, which runs on another thread.
    var unused = map.size();
    return CompletableFuture.supplyAsync(() -> toTerm(map.entries(prefix)), reads);
  }

  static MapTerm toTerm(Map<String, Value> entries) {
    return toTerm(entries, BinaryTerm::utf8, ValueCodec::toTerm);
  }

  static <K, V> MapTerm toTerm(
      Map<K, V> entries, Function<K, Term> keys, Function<V, Term> values) {
    Map<Term, Term> terms = new TreeMap<>(Terms.KEY_ORDER);
    entries.forEach((key, value) -> terms.put(keys.apply(key), values.apply(value)));
    return new MapTerm(terms);
  }

  CompletionStage<Void> put(RequestArguments args) {
    return map(args).put(args.name(1), args.value(2));
  }

  /** The last argument is the life time of the entry, in milliseconds. */
  CompletionStage<Void> putWithLifeTime(RequestArguments args) {
    Duration ttl = RequestArguments.duration(args.term(3));
    return map(args).put(args.name(1), args.value(2), ttl);
  }

  CompletionStage<Boolean> delete(RequestArguments args) {
    return map(args).remove(args.name(1));
  }

  /** Returns the message for a change of a map. */
  static Term message(SharedChanged change) {
    Term name = BinaryTerm.utf8(change.collection());
    Term key = BinaryTerm.utf8(change.key());
    Value value = change.after();
    return value == null
        ? TupleTerm.of(Atom.of("delete"), name, key)
        : TupleTerm.of(Atom.of("put"), name, key, ValueCodec.toTerm(value));
  }
}
