package dev.starling.swarm.internal.beam;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.ProcessHandler;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests with which BEAM processes update the keys of maps. Used on the event loop.
 *
 * <p>Only the leader writes. So unlike the holder of a named lock, a process needs no signal or
 * promise, and its turn can go as soon as it is out of reach.
 */
public final class UpdateRequests implements ProcessHandler {
  private static final int MAX_OPEN = 10_000;

  private static final List<Term> OPTIONS =
      Stream.of("wait", "ttl", "ack", "timeout").<Term>map(Atom::of).toList();

  private final LocalSwarm swarm;
  private final LocalProcess watcher;

  /** The updates of each process that wait for their turn or their commit. They can be nested. */
  private final Map<Pid, Map<Place, Open>> byCaller = new HashMap<>();

  private int count;

  private record Place(String map, String key) {}

  /**
   * @param answer that of {@code begin_update}, which is done once the update has its turn
   */
  private record Open(RemoteUpdate update, Reference monitor, CompletableFuture<Term> answer) {}

  public UpdateRequests(ErlNode node, LocalSwarm swarm) {
    this.swarm = swarm;
    this.watcher = node.spawn(this).permanent();
  }

  /** Adds all requests to {@code requests}. */
  public void addTo(Requests requests) {
    requests
        .command(Right.WRITE, "begin_update", 3, this::begin)
        .command(Right.WRITE, "commit_update", 3, this::commit)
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
              .map(open -> open.update.enterScope())
              .toList();
      try {
        return handler.handle(args);
      } finally {
        for (int i = scopes.size() - 1; i >= 0; i--) {
          scopes.get(i).close();
        }
      }
    };
  }

  /** Ends the updates of nodes that may no longer write. */
  public void handleRightsChanged() {
    for (Pid caller : List.copyOf(byCaller.keySet())) {
      String refusal = swarm.permissions().refusal(caller.node().name(), Right.WRITE);
      if (refusal != null) {
        cancelAll(caller, refusal);
      }
    }
  }

  @Override
  public void down(LocalProcess self, Reference monitor, Term object, Term reason) {
    if (object instanceof Pid caller) {
      cancelAll(caller, "the process has ended, or its connection has");
    }
  }

  @Override
  public void message(LocalProcess self, Term message) {}

  private CompletionStage<Term> begin(RequestArguments args) {
    Place place = place(args);
    Pid caller = args.caller();
    RemoteUpdate.Options options = options(args);
    if (byCaller.getOrDefault(caller, Map.of()).containsKey(place)) {
      throw new IllegalStateException(
          "this process is already updating that key, and would wait for itself");
    } else if (count >= MAX_OPEN) {
      return refusal(
          LockException.Reason.FULL, "BEAM processes have " + MAX_OPEN + " updates, the maximum");
    }
    RemoteUpdate update = swarm.shared().beginUpdate(place.map, place.key, options);
    Open open;
    try {
      open = new Open(update, watcher.monitor(caller), new CompletableFuture<>());
    } catch (RuntimeException e) {
      update.cancel();
      throw e;
    }
    byCaller.computeIfAbsent(caller, first -> new HashMap<>()).put(place, open);
    count++;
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

  private CompletionStage<Term> commit(RequestArguments args) {
    Open open = remove(args.caller(), place(args));
    if (open == null || !open.answer.isDone()) {
      String why =
          "this process does not have the turn of that key, perhaps after a lost connection";
      cancel(open, why);
      return refusal(LockException.Reason.UNAVAILABLE, why);
    }
    try {
      return open.update
          .finish(args.value(2))
          .handle((done, failure) -> failure == null ? Atom.OK : LockRequests.error(failure));
    } catch (RuntimeException e) {
      open.update.cancel();
      throw e;
    }
  }

  private Term cancel(RequestArguments args) {
    cancel(remove(args.caller(), place(args)), "the update was cancelled");
    return Atom.OK;
  }

  private void cancelAll(Pid caller, String why) {
    for (Place place : List.copyOf(byCaller.getOrDefault(caller, Map.of()).keySet())) {
      cancel(remove(caller, place), why);
    }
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
      watcher.demonitor(open.monitor);
      count--;
    }
    return open;
  }

  private static CompletionStage<Term> refusal(LockException.Reason reason, String text) {
    return CompletableFuture.completedFuture(LockRequests.error(new LockException(reason, text)));
  }

  private static Place place(RequestArguments args) {
    if (!args.caller().node().name().equals(args.node())) {
      throw new IllegalArgumentException("a node can update only for its own processes");
    } else if (args.ack() != Ack.LOCAL) {
      throw new IllegalArgumentException("an update takes its ack as an option of begin_update");
    } else if (!(args.term(0) instanceof BinaryTerm)) {
      throw args.wrong(0, "the name of a shared map, as text");
    }
    return new Place(args.name(0), args.name(1));
  }

  private static RemoteUpdate.Options options(RequestArguments args) {
    if (!(LockRequests.asMap(args.term(2)) instanceof MapTerm map
        && OPTIONS.containsAll(map.entries().keySet()))) {
      throw args.wrong(2, "a map with some of the keys wait, ttl, ack and timeout");
    }
    return new RemoteUpdate.Options(
        duration(map.get("wait"), SharedData.UPDATE_WAIT),
        ttlMillis(map.get("ttl")),
        ack(map.get("ack")),
        duration(map.get("timeout"), RequestArguments.ACK_TIMEOUT));
  }

  private static Duration duration(@Nullable Term option, Duration usual) {
    return option == null ? usual : RequestArguments.duration(option);
  }

  private static @Nullable Long ttlMillis(@Nullable Term option) {
    if (option == null) {
      return null;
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
