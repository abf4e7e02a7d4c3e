package dev.starling.swarm.internal.beam;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Right;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.value.SharedKey;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.beam.OpenCalls.Place;
import dev.starling.swarm.internal.state.Deciding;
import dev.starling.swarm.internal.state.RemoteTransaction;
import dev.starling.swarm.internal.state.RemoteUpdate;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The requests with which BEAM processes make transactions. Used on the event loop. */
public final class TransactionRequests {
  private static final Atom AGAIN = Atom.of("again");
  private static final Atom PUT = Atom.of("put");
  private static final Atom DELETE = Atom.of("delete");

  private final LocalSwarm swarm;
  private final UpdateRequests updates;
  private final OpenCalls calls;
  private final Map<Pid, Open> byCaller = new HashMap<>();

  private record Open(Pid caller, RemoteTransaction transaction, OpenCalls.Call call) {}

  public TransactionRequests(LocalSwarm swarm, UpdateRequests updates, OpenCalls calls) {
    this.swarm = swarm;
    this.updates = updates;
    this.calls = calls;
  }

  /** Adds all requests to {@code requests}. */
  public void addTo(Requests requests) {
    requests
        .command(Right.WRITE, "begin_transaction", 2, this::begin)
        .command(Right.WRITE, "commit_transaction", 1, this::commit)
        .query("cancel_transaction", 0, args -> cancel(byCaller.get(args.caller())));
  }

  /** Returns a handler that refuses the use of shared data while the caller has a transaction. */
  public Requests.Handler underTransactionOfCaller(Requests.Handler handler) {
    return args -> {
      Open open = byCaller.get(args.caller());
      if (open == null) {
        return handler.handle(args);
      }
      try (Deciding _ = open.transaction.enterScope()) {
        return handler.handle(args);
      }
    };
  }

  private CompletionStage<Term> begin(RequestArguments args) {
    UpdateRequests.checkAtomicCall(args);
    Set<SharedKey> keys = keys(args);
    RemoteUpdate.Options options = updates.options(args);
    List<Place> places = keys.stream().map(key -> new Place(key.collection(), key.key())).toList();
    return calls.openUpdate(
        args.caller(),
        places,
        call -> {
          Open open =
              new Open(args.caller(), swarm.shared().remoteTransaction(keys, options), call);
          var first = open.transaction.start();
          byCaller.put(open.caller, open);
          call.onCancel(_ -> cancel(open));
          return answer(open, Atom.OK, first);
        });
  }

  private CompletionStage<Term> commit(RequestArguments args) {
    Open open = byCaller.get(args.caller());
    if (open == null || !open.transaction.isRunning()) {
      String why = "this process runs no transaction, perhaps after a lost connection";
      return CompletableFuture.completedFuture(
          LockRequests.error(new LockException(LockException.Reason.UNAVAILABLE, why)));
    }
    return answer(open, AGAIN, open.transaction.finish(() -> changes(args)));
  }

  private CompletionStage<Term> answer(
      Open open, Atom tag, CompletionStage<Optional<Map<SharedKey, Value>>> next) {
    return next.handle((values, failure) -> {
      if (failure == null && values.isPresent()) {
        return TupleTerm.of(
            tag, MapRequests.toTerm(values.get(), TransactionRequests::toTerm, ValueCodec::toTerm));
      }
      close(open);
      return failure == null ? Atom.OK : LockRequests.error(failure);
    });
  }

  private Term cancel(@Nullable Open open) {
    if (open != null) {
      close(open);
      open.transaction.cancel();
    }
    return Atom.OK;
  }

  private void close(Open open) {
    byCaller.remove(open.caller, open);
    open.call.close();
  }

  private static Set<SharedKey> keys(RequestArguments args) {
    String accepted = "a list of {Name, Key}, both as text";
    Set<SharedKey> keys = new LinkedHashSet<>();
    for (Term element : elements(args, accepted)) {
      SharedKey key = element instanceof TupleTerm pair && pair.arity() == 2 ? key(pair, 0) : null;
      if (key == null) {
        throw args.wrong(0, accepted);
      } else if (keys.add(key) && keys.size() > AtomicMessage.MAX_PARTS) {
        throw new IllegalArgumentException(
            "a transaction has at most " + AtomicMessage.MAX_PARTS + " keys");
      }
    }
    return keys;
  }

  /** The last change of a key counts. */
  private static Map<SharedKey, Optional<Value>> changes(RequestArguments args) {
    UpdateRequests.checkAtomicCall(args);
    String accepted = "a list of the changes {put, Name, Key, Value} and {delete, Name, Key}";
    Map<SharedKey, Optional<Value>> changes = new HashMap<>();
    for (Term element : elements(args, accepted)) {
      if (element instanceof TupleTerm change
          && (change.arity() == 3 || change.arity() == 4)
          && change.get(0).equals(change.arity() == 4 ? PUT : DELETE)
          && key(change, 1) instanceof SharedKey key) {
        changes.put(
            key,
            change.arity() == 4
                ? Optional.of(ValueCodec.fromTerm(change.get(3)))
                : Optional.empty());
      } else {
        throw args.wrong(0, accepted);
      }
    }
    return changes;
  }

  private static List<Term> elements(RequestArguments args, String accepted) {
    if (args.term(0) instanceof ListTerm list) {
      return list.elements();
    }
    throw args.wrong(0, accepted);
  }

  /** Takes no atoms, since the caller looks for its keys in the answer, which has text. */
  private static @Nullable SharedKey key(TupleTerm tuple, int first) {
    return tuple.get(first) instanceof BinaryTerm map
            && map.text() instanceof String name
            && tuple.get(first + 1) instanceof BinaryTerm key
            && key.text() instanceof String text
        ? new SharedKey(SharedKind.MAP, name, text)
        : null;
  }

  private static Term toTerm(SharedKey key) {
    return TupleTerm.of(BinaryTerm.utf8(key.collection()), BinaryTerm.utf8(key.key()));
  }
}
