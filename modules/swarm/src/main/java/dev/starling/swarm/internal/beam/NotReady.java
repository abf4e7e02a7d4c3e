package dev.starling.swarm.internal.beam;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.beam.Requests.Handler;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Answers {@code {error, {not_ready, Text}}} where a node that joins or leaves would mislead its
 * caller. Such a request has had no effect, so the caller can send it to another node.
 */
public final class NotReady {
  private static final Atom ERROR = Atom.of("error");
  private static final Term JOINING =
      answer("this node does not have the data of the swarm yet; ask another one, or again later");
  private static final Term LEAVING = answer("this node is leaving the swarm; ask another one");

  /** A removal is among them, since it removes only what this node has seen. */
  private static final Set<String> NEED_ALL_DATA =
      Set.of(
          "all",
          "sync",
          "begin_transaction",
          "begin_update",
          "put_new",
          "take",
          "replace",
          "get_latest",
          "counter",
          "elements",
          "contains",
          "delete",
          "remove",
          "delete_counter",
          "tags",
          "with_tags",
          "topics");

  private static final Set<String> CHANGE_SOMETHING =
      Set.of(
          "put",
          "delete",
          "count",
          "delete_counter",
          "add",
          "remove",
          "publish",
          "send",
          "sync",
          "begin_transaction",
          "begin_update",
          "put_new",
          "take",
          "replace",
          "get_latest");

  private final BooleanSupplier knowsSwarm;
  private final BooleanSupplier refusesCalls;
  private final Subscribers subscribers;

  public NotReady(
      BooleanSupplier knowsSwarm, BooleanSupplier refusesCalls, Subscribers subscribers) {
    this.knowsSwarm = knowsSwarm;
    this.refusesCalls = refusesCalls;
    this.subscribers = subscribers;
  }

  /** Returns the handler of a request with the checks that it needs. */
  public Handler guard(String name, Handler handler) {
    return args -> {
      if (!refusesCalls.getAsBoolean()) {
        return handle(name, handler, args);
      }
      if (CHANGE_SOMETHING.contains(name)) {
        return CompletableFuture.completedFuture(LEAVING);
      }
      // Reads, and the release of a lock, still work.
      return CompletableFuture.completedFuture(args)
          .thenCompose(same -> handle(name, handler, same))
          .exceptionallyCompose(failure ->
              failure.getCause() instanceof SwarmException
                  ? CompletableFuture.completedFuture(LEAVING)
                  : CompletableFuture.failedFuture(failure));
    };
  }

  private CompletionStage<Term> handle(String name, Handler handler, RequestArguments args) {
    return knowsSwarm.getAsBoolean() ? handler.handle(args) : whileJoining(name, handler, args);
  }

  private CompletionStage<Term> whileJoining(String name, Handler handler, RequestArguments args) {
    if (name.equals("get")) {
      return handler.handle(args).thenApply(found -> found.equals(ERROR) ? JOINING : found);
    }
    // A process that keeps a copy gets the entries that are still missing as events.
    boolean follows = name.equals("all") && subscribers.has(Atom.of("data"), args.caller());
    return NEED_ALL_DATA.contains(name) && !follows
        ? CompletableFuture.completedFuture(JOINING)
        : handler.handle(args);
  }

  private static Term answer(String text) {
    return TupleTerm.of(ERROR, TupleTerm.of(Atom.of("not_ready"), BinaryTerm.utf8(text)));
  }
}
