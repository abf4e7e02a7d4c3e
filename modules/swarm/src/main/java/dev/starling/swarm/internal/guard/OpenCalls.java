package dev.starling.swarm.internal.guard;

import dev.starling.core.overlay.store.WriteGuard;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The unfinished calls under the leases of one node, for which their releases wait. Thread-safe.
 */
public final class OpenCalls {
  private record Call(CompletableFuture<?> ended, Predicate<WriteGuard> delays) {}

  private final Set<Call> open = ConcurrentHashMap.newKeySet();

  /**
   * Keeps a call until it has ended.
   *
   * @param delays whether the release of a lease waits for it. Runs on the thread that releases
   */
  public void add(CompletableFuture<?> ended, Predicate<WriteGuard> delays) {
    Call call = new Call(ended, delays);
    open.add(call);
    var _ = ended.whenComplete((_, _) -> open.remove(call));
  }

  /** Returns a future that is done when the present calls under a lease have ended in any way. */
  public CompletableFuture<?> under(WriteGuard lease) {
    return CompletableFuture.allOf(
        open.stream()
            .filter(call -> call.delays().test(lease))
            .map(Call::ended)
            .toArray(CompletableFuture<?>[]::new));
  }
}
