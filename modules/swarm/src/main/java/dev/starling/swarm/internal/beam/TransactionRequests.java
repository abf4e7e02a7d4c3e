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
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.Lease;
import dev.starling.swarm.internal.beam.OpenCalls.Place;
import dev.starling.swarm.internal.state.RemoteTransaction;
import dev.starling.swarm.internal.state.RemoteTransaction.Change;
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
  private static final Atom OWNED_BY = Atom.of("owned_by");
  private static final String KEYS = "a list of {Name, Key}";
  private static final String CHANGES =
      "a list of the changes {put, Name, Key, Value}, {put, Name, Key, Value, #{owned_by => Lock}}"
          + " and {delete, Name, Key}";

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
      return open.transaction.scope().call(() -> handler.handle(args));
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
    Set<SharedKey> keys = new LinkedHashSet<>();
    for (Term element : elements(args, KEYS)) {
      if (!(element instanceof TupleTerm pair && pair.arity() == 2)) {
        throw args.wrong(0, KEYS);
      } else if (keys.add(key(pair.get(0), pair.get(1))) && keys.size() > AtomicMessage.MAX_PARTS) {
        throw new IllegalArgumentException(
            "a transaction has at most " + AtomicMessage.MAX_PARTS + " keys");
      }
    }
    return keys;
  }

  private List<Change> changes(RequestArguments args) {
    UpdateRequests.checkAtomicCall(args);
    return elements(args, CHANGES).stream().map(element -> change(args, element)).toList();
  }

  private Change change(RequestArguments args, Term element) {
    List<Term> parts = element instanceof TupleTerm tuple ? tuple.elements() : List.of();
    if (parts.size() == 3 && parts.getFirst().equals(DELETE)) {
      return new Change(key(parts.get(1), parts.get(2)), null, null);
    } else if ((parts.size() == 4 || parts.size() == 5) && parts.getFirst().equals(PUT)) {
      return new Change(
          key(parts.get(1), parts.get(2)),
          ValueCodec.fromTerm(parts.get(3)),
          parts.size() == 4 ? null : owner(args, parts.getLast()));
    }
    throw args.wrong(0, CHANGES);
  }

  private @Nullable Lease owner(RequestArguments args, Term options) {
    if (LockRequests.asMap(options) instanceof MapTerm map
        && map.entries().keySet().stream().allMatch(OWNED_BY::equals)) {
      return updates.owner(args, map);
    }
    throw args.wrong(0, CHANGES);
  }

  private static List<Term> elements(RequestArguments args, String accepted) {
    if (args.term(0) instanceof ListTerm list) {
      return list.elements();
    }
    throw args.wrong(0, accepted);
  }

  private static SharedKey key(Term map, Term key) {
    return new SharedKey(SharedKind.MAP, text(map), text(key));
  }

  /** Takes no atom, since the caller looks for its keys in the answer, which has text. */
  private static String text(Term term) {
    String text = term instanceof BinaryTerm binary ? binary.text() : null;
    if (text == null) {
      throw new IllegalArgumentException(
          "a transaction names its maps and keys as text, got " + Terms.toErlang(term, 100));
    }
    return text;
  }

  private static Term toTerm(SharedKey key) {
    return TupleTerm.of(BinaryTerm.utf8(key.collection()), BinaryTerm.utf8(key.key()));
  }
}
