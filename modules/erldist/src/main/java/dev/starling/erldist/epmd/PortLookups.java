package dev.starling.erldist.epmd;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Looks up ports, with at most one request at a time to each EPMD. Lookups that arrive in the
 * meantime are queued, and then answered together by one request for the list of names. Otherwise a
 * hundred nodes that start on one host at the same time would open ten thousand sockets to one
 * EPMD, which would answer only after the callers have timed out. Must be used on the event loop.
 *
 * <p>Results are not cached: a name in {@link OwnTables} is answered at once, and each other lookup
 * by a request that was sent after the lookup was made. If a request fails, the lookups queued
 * behind it fail, too. A lookup therefore waits at most for the rest of the current request and for
 * one more.
 */
final class PortLookups {
  /**
   * An answer for one name.
   *
   * @param port the node's distribution port; empty when the EPMD does not know the name
   * @param registered the ports of all names that the EPMD knows; null when it was asked for this
   *     name only
   */
  record Answer(OptionalInt port, @Nullable Map<String, Integer> registered) {}

  private final EpmdClient client;

  /** Queued lookups by node name, for each EPMD with a request in progress. */
  private final Map<InetSocketAddress, Map<String, CompletableFuture<Answer>>> queued =
      new HashMap<>();

  PortLookups(EpmdClient client) {
    this.client = client;
  }

  /**
   * Looks up a node. Completes exceptionally with an {@link EpmdException}.
   *
   * @param alive the part of the node name before the {@code @}
   */
  CompletionStage<Answer> port(InetSocketAddress epmd, String alive) {
    OptionalInt own = OwnTables.port(epmd, alive);
    if (own.isPresent()) {
      return CompletableFuture.completedStage(new Answer(own, null));
    }
    Map<String, CompletableFuture<Answer>> next = queued.get(epmd);
    if (next != null) {
      return next.computeIfAbsent(alive, name -> new CompletableFuture<>());
    }
    CompletableFuture<Answer> result = new CompletableFuture<>();
    ask(epmd, Map.of(alive, result));
    return result;
  }

  private void ask(InetSocketAddress epmd, Map<String, CompletableFuture<Answer>> wanted) {
    queued.put(epmd, new LinkedHashMap<>());
    if (wanted.size() > 1) {
      client
          .names(epmd)
          .whenComplete((names, failure) ->
              answered(epmd, wanted, failure == null ? portsOf(names) : null, true, failure));
      return;
    }
    String name = wanted.keySet().iterator().next();
    client
        .lookup(epmd, name)
        .whenComplete((entry, failure) ->
            answered(epmd, wanted, failure == null ? portsOf(name, entry) : null, false, failure));
  }

  private static Map<String, Integer> portsOf(List<RegisteredName> names) {
    Map<String, Integer> ports = new TreeMap<>();
    names.forEach(name -> ports.put(name.name(), name.port()));
    return ports;
  }

  private static Map<String, Integer> portsOf(String name, Optional<NodeEntry> entry) {
    return entry.map(found -> Map.of(name, found.port())).orElse(Map.of());
  }

  /**
   * @param ports null when there was no answer, but {@code failure}
   * @param complete whether {@code ports} has all names that the EPMD knows
   */
  private void answered(
      InetSocketAddress epmd,
      Map<String, CompletableFuture<Answer>> wanted,
      @Nullable Map<String, Integer> ports,
      boolean complete,
      Throwable failure) {
    Map<String, CompletableFuture<Answer>> next = queued.remove(epmd);
    if (next == null) {
      throw new AssertionError("an answer without a question");
    }
    if (ports == null) {
      wanted.values().forEach(result -> result.completeExceptionally(failure));
      next.values().forEach(result -> result.completeExceptionally(failure));
      return;
    }
    // The next request starts first, because a caller that gets its result may look up another
    // port.
    if (!next.isEmpty()) {
      ask(epmd, next);
    }
    Map<String, Integer> registered = complete ? ports : null;
    wanted.forEach((name, result) -> {
      Integer port = ports.get(name);
      result.complete(
          new Answer(port == null ? OptionalInt.empty() : OptionalInt.of(port), registered));
    });
  }
}
