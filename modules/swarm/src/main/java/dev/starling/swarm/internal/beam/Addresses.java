package dev.starling.swarm.internal.beam;

import dev.starling.core.api.BeamAddress;
import dev.starling.core.api.BeamPid;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.wire.OpaqueTerms;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the process behind an address and connects to its node. Thread-safe. */
final class Addresses {
  static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(5);

  private final ErlNode node;
  private final Function<String, CompletionStage<Void>> connect;
  private final Executor executor;

  /** The last unfinished action for each name. Look-ups can finish in any order. */
  private final Map<BeamAddress, CompletableFuture<?>> last = new ConcurrentHashMap<>();

  /**
   * @param executor runs the actions, which block while a connection is congested
   */
  Addresses(ErlNode node, Function<String, CompletionStage<Void>> connect, Executor executor) {
    this.node = node;
    this.connect = connect;
    this.executor = executor;
  }

  static String describe(BeamAddress address) {
    return address instanceof BeamAddress.Via via
        ? "%s in %s on %s"
            .formatted(Terms.toErlang(ValueCodec.toMessage(via.name())), via.module(), via.node())
        : address.toString();
  }

  CompletionStage<Optional<Pid>> find(BeamAddress address, Duration timeout) {
    if (!(address instanceof BeamAddress.Via via)) {
      return CompletableFuture.completedFuture(Optional.of(OpaqueTerms.toPid((BeamPid) address)));
    }
    List<Term> name = List.of(ValueCodec.toMessage(via.name()));
    return connect
        .apply(via.node())
        .thenCompose(done -> node.rpc(via.node(), via.module(), "whereis_name", name, timeout))
        .thenApply(found -> found instanceof Pid pid ? Optional.of(pid) : Optional.empty());
  }

  /** Runs the actions for one address in the order of the calls of this method. */
  <T extends @Nullable Object> CompletionStage<T> inOrder(
      BeamAddress address, Duration timeout, Function<Pid, T> action) {
    if (address instanceof BeamPid pid) {
      return connect.apply(pid.node()).thenApply(done -> action.apply(OpaqueTerms.toPid(pid)));
    }
    CompletionStage<Pid> reached =
        find(address, timeout)
            .thenCompose(
                found -> reach(found.orElseThrow(() -> new SwarmException("no such process"))));
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    CompletableFuture<?> before = last.put(address, done);
    CompletableFuture<?> turn = before == null ? CompletableFuture.completedFuture(null) : before;
    return turn.thenCompose(ready -> reached)
        .thenApplyAsync(action, executor)
        .whenCompleteAsync(
            (result, error) -> {
              last.remove(address, done);
              done.complete(null);
            },
            executor);
  }

  private CompletionStage<Pid> reach(Pid pid) {
    return connect.apply(pid.node().name()).thenApply(done -> pid);
  }
}
