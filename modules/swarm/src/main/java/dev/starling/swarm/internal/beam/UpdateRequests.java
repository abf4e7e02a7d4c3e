package dev.starling.swarm.internal.beam;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.Lease;
import dev.starling.swarm.internal.beam.OpenCalls.Place;
import dev.starling.swarm.internal.host.Verdict;
import dev.starling.swarm.internal.state.Deciding;
import dev.starling.swarm.internal.state.RemoteUpdate;
import dev.starling.swarm.internal.state.SharedData;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests with which BEAM processes update the keys of maps. Used on the event loop.
 *
 * <p>Only the leader writes. So unlike the holder of a named lock, a process needs no signal or
 * promise, and its turn can go as soon as it is out of reach.
 */
public final class UpdateRequests {
  private static final List<Term> OPTIONS =
      Stream.of("wait", "ttl", "ack", "timeout", "owned_by").<Term>map(Atom::of).toList();

  private final LocalSwarm swarm;
  private final OpenCalls calls;
  private final LockRequests locks;

  /** The updates of each process that wait for their turn or their commit. They can be nested. */
  private final Map<Pid, Map<Place, Open>> byCaller = new HashMap<>();

  /**
   * @param answer that of {@code begin_update}, which is done once the update has its turn
   */
  private record Open(RemoteUpdate update, OpenCalls.Call call, CompletableFuture<Term> answer) {}

  public UpdateRequests(LocalSwarm swarm, OpenCalls calls, LockRequests locks) {
    this.swarm = swarm;
    this.calls = calls;
    this.locks = locks;
  }

  /** Adds all requests to {@code requests}. */
  public void addTo(Requests requests) {
    requests
        .command(Right.WRITE, "begin_update", 3, this::begin)
        .command(Right.WRITE, "commit_update", 3, args -> finish(args, it -> commit(it, args)))
        .command(Right.WRITE, "confirm_update", 2, args -> finish(args, it -> confirm(it, Atom.OK)))
        .query("cancel_update", 2, this::cancel);
  }

  /**
   * Returns a handler whose writes count as those of the functions that the calling process runs.
   */
  public Requests.Handler underUpdatesOfCaller(Requests.Handler handler) {
    return args -> {
      Map<Place, Open> updates = byCaller.get(args.caller());
      if (updates == null) {
        return handler.handle(args);
      }
      List<Deciding> scopes =
          updates.values().stream()
              .filter(open -> open.answer.isDone())
              .map(open -> open.update.scope())
              .toList();
      return Deciding.callForAll(scopes, () -> handler.handle(args));
    };
  }

  void checkNotUpdating(Pid caller, Place place) {
    if (byCaller.getOrDefault(caller, Map.of()).containsKey(place)) {
      throw new IllegalStateException(
          "this process is already updating that key, and would wait for itself");
    }
  }

  private CompletionStage<Term> begin(RequestArguments args) {
    Place place = place(args);
    Pid caller = args.caller();
    RemoteUpdate.Options options = options(args);
    checkNotUpdating(caller, place);
    return calls.openUpdate(caller, List.of(place), call -> start(call, caller, place, options));
  }

  private CompletionStage<Term> start(
      OpenCalls.Call call, Pid caller, Place place, RemoteUpdate.Options options) {
    RemoteUpdate update = swarm.shared().beginUpdate(place.map(), place.key(), options);
    Open open = new Open(update, call, new CompletableFuture<>());
    call.onCancel(why -> cancel(remove(caller, place), why));
    byCaller.computeIfAbsent(caller, first -> new HashMap<>()).put(place, open);
    var unused = update.granted().whenComplete((old, why) -> answer(caller, place, open, old, why));
    return open.answer;
  }

  private void answer(
      Pid caller, Place place, Open open, Optional<Value> old, @Nullable Throwable failure) {
    if (open.answer.isDone()) {
      return; // It was cancelled.
    }
    if (failure == null) {
      open.answer.complete(TupleTerm.of(Atom.OK, MapRequests.toTerm(old)));
    } else {
      var unused = remove(caller, place);
      open.answer.complete(LockRequests.error(failure));
    }
  }

  private CompletionStage<Term> finish(
      RequestArguments args, Function<RemoteUpdate, CompletionStage<Term>> end) {
    Open open = remove(args.caller(), place(args));
    if (open == null || !open.answer.isDone()) {
      String why =
          "this process does not have the turn of that key, perhaps after a lost connection";
      cancel(open, why);
      return CompletableFuture.completedFuture(
          LockRequests.error(new LockException(LockException.Reason.UNAVAILABLE, why)));
    }
    return end.apply(open.update);
  }

  private static CompletionStage<Term> commit(RemoteUpdate update, RequestArguments args) {
    try {
      return outcome(update.finish(args.value(2)), Atom.OK);
    } catch (RuntimeException refused) {
      return confirm(update, Requests.error(refused));
    }
  }

  /** Writes nothing. Nobody may act on what the function has read until that is confirmed. */
  private static CompletionStage<Term> confirm(RemoteUpdate update, Term answer) {
    return outcome(update.finish(null), answer);
  }

  private static CompletionStage<Term> outcome(CompletionStage<Boolean> ended, Term success) {
    return ended.handle((done, failure) -> failure == null ? success : LockRequests.error(failure));
  }

  private Term cancel(RequestArguments args) {
    cancel(remove(args.caller(), place(args)), "the update was cancelled");
    return Atom.OK;
  }

  private static void cancel(@Nullable Open open, String why) {
    if (open != null) {
      open.answer.complete(TupleTerm.of(Atom.of("error"), BinaryTerm.utf8(why)));
      open.update.cancel();
    }
  }

  private @Nullable Open remove(Pid caller, Place place) {
    Map<Place, Open> updates = byCaller.get(caller);
    Open open = updates == null ? null : updates.remove(place);
    if (open != null) {
      byCaller.remove(caller, Map.of());
      open.call.close();
    }
    return open;
  }

  static void checkAtomicCall(RequestArguments args) {
    if (!args.caller().node().name().equals(args.node())) {
      throw new IllegalArgumentException("a node can update only for its own processes");
    } else if (args.ack() != Ack.LOCAL) {
      throw new IllegalArgumentException("an atomic call takes its ack as an option");
    }
  }

  static Place place(RequestArguments args) {
    checkAtomicCall(args);
    if (!(args.term(0) instanceof BinaryTerm)) {
      throw args.wrong(0, "the name of a shared map, as text");
    }
    return new Place(args.name(0), args.name(1));
  }

  /** Reads the last argument. */
  RemoteUpdate.Options options(RequestArguments args) {
    int last = args.terms().size() - 1;
    if (!(LockRequests.asMap(args.term(last)) instanceof MapTerm map
        && OPTIONS.containsAll(map.entries().keySet()))) {
      throw args.wrong(last, "a map with some of the keys wait, ttl, ack, timeout and owned_by");
    }
    return new RemoteUpdate.Options(
        duration(map.get("wait"), SharedData.UPDATE_WAIT),
        ttlMillis(map.get("ttl")),
        ack(map.get("ack")),
        duration(map.get("timeout"), RequestArguments.ACK_TIMEOUT),
        owner(args, map));
  }

  @Nullable Lease owner(RequestArguments args, MapTerm options) {
    Term owner = options.get("owned_by");
    return owner == null ? null : locks.lease(args.node(), owner);
  }

  private static Duration duration(@Nullable Term option, Duration usual) {
    return option == null ? usual : RequestArguments.duration(option);
  }

  private static long ttlMillis(@Nullable Term option) {
    if (option == null) {
      return Verdict.USUAL_TTL;
    }
    return option.equals(Atom.of("infinity"))
        ? 0
        : SharedEntry.expiring(Value.of(true), RequestArguments.duration(option)).ttlMillis();
  }

  private static Ack ack(@Nullable Term option) {
    if (option == null) {
      return Ack.LOCAL;
    }
    return Stream.of(Ack.values())
        .filter(level -> RequestArguments.lowerCase(level).equals(option))
        .findAny()
        .orElseThrow(
            () -> new IllegalArgumentException("the option ack is local, one, majority or all"));
  }
}
