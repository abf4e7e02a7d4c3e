package dev.starling.swarm.internal.beam;

import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.core.value.ValueMemory;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.internal.beam.OpenCalls.Place;
import dev.starling.swarm.internal.host.AtomicMap;
import dev.starling.swarm.internal.host.Verdict;
import dev.starling.swarm.internal.state.RemoteUpdate;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The atomic calls of BEAM processes that have no function, and so take one request. Used on the
 * event loop.
 */
public final class AtomicRequests {
  private static final Atom EXISTS = Atom.of("exists");

  /** A call may still count if its write had left. */
  private static final Term ENDED =
      TupleTerm.of(
          Atom.of("error"),
          TupleTerm.of(
              Atom.of("outcome_unknown"),
              BinaryTerm.utf8("the caller's node has lost its connection, or its right to write")));

  private final LocalSwarm swarm;
  private final UpdateRequests updates;
  private final OpenCalls calls;
  private final Executor loop;

  public AtomicRequests(ErlNode node, LocalSwarm swarm, UpdateRequests updates, OpenCalls calls) {
    this.swarm = swarm;
    this.updates = updates;
    this.loop = node.eventLoop();
    this.calls = calls;
  }

  /** Adds all requests to {@code requests}. */
  public void addTo(Requests requests) {
    requests
        .command(Right.WRITE, "put_new", 4, this::putNew)
        .command(Right.WRITE, "replace", 5, this::replace)
        .command(
            Right.WRITE,
            "take",
            3,
            args -> call(args, 0, old -> Verdict.remove(MapRequests.toTerm(old))))
        .queryAsync(
            "get_latest", 3, args -> open(args, 0, AtomicMap::readAsync, MapRequests::toTerm))
        .queryAsync("sync", 1, this::sync);
  }

  private CompletionStage<Term> putNew(RequestArguments args) {
    Value value = args.value(2);
    Verdict<Value, Term> put = put(args, value, Atom.OK);
    return call(
        args,
        bytes(value),
        old ->
            old.isEmpty() ? put : Verdict.keep(TupleTerm.of(EXISTS, ValueCodec.toTerm(old.get()))));
  }

  /** Compares terms, since Java's bytes and text can be the same binary for the caller. */
  private CompletionStage<Term> replace(RequestArguments args) {
    Value expected = args.value(2);
    Value next = args.value(3);
    Term wanted = ValueCodec.toTerm(expected);
    Verdict<Value, Term> put = put(args, next, TupleTerm.of(Atom.OK, Atom.of(true)));
    return call(
        args,
        bytes(expected) + bytes(next),
        old ->
            old.map(ValueCodec::toTerm).filter(wanted::equals).isPresent()
                ? put
                : Verdict.keep(TupleTerm.of(Atom.OK, Atom.of(false))));
  }

  private static int bytes(Value value) {
    return Math.toIntExact(ValueMemory.bytes(value));
  }

  private Verdict<Value, Term> put(RequestArguments args, Value value, Term answer) {
    return Verdict.put(value, updates.options(args).ttlMillis(), answer);
  }

  private CompletionStage<Term> sync(RequestArguments args) {
    UpdateRequests.checkAtomicCall(args);
    Duration wait = updates.options(args).turnWait();
    return calls.open(
        args.caller(),
        Place.NONE,
        0,
        call -> answer(call, swarm.shared().syncAsync(wait).toCompletableFuture(), _ -> Atom.OK));
  }

  /** Makes a call whose rule holds values of so many bytes. */
  private CompletionStage<Term> call(
      RequestArguments args, int bytes, Function<Optional<Value>, Verdict<Value, Term>> rule) {
    return open(args, bytes, (map, key, wait) -> map.decideAsync(key, wait, bytes, rule), it -> it);
  }

  private interface Start<R> {
    CompletableFuture<R> on(AtomicMap<String, Value> map, String key, Duration wait);
  }

  private <R> CompletionStage<Term> open(
      RequestArguments args, int bytes, Start<R> start, Function<R, Term> toTerm) {
    Place place = UpdateRequests.place(args);
    RemoteUpdate.Options options = updates.options(args);
    updates.checkNotUpdating(args.caller(), place);
    SharedMap<String, Value> map =
        swarm
            .shared()
            .map(place.map(), String.class, Value.class)
            .withAck(options.ack(), options.ackTimeout());
    Lease owner = options.owner();
    AtomicMap<String, Value> atomic = AtomicMap.of(owner == null ? map : map.ownedBy(owner));
    return calls.open(
        args.caller(),
        place,
        bytes,
        call -> answer(call, start.on(atomic, place.key(), options.turnWait()), toTerm));
  }

  private <R> CompletionStage<Term> answer(
      OpenCalls.Call call, CompletableFuture<R> decided, Function<R, Term> toTerm) {
    call.onCancel(why -> decided.cancel(false));
    return decided.handleAsync(
        (result, failure) -> {
          call.close();
          return failure == null ? toTerm.apply(result) : error(failure);
        },
        loop);
  }

  private static Term error(Throwable failure) {
    return failure instanceof CancellationException ? ENDED : LockRequests.error(failure);
  }
}
