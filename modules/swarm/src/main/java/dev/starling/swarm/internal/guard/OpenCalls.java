package dev.starling.swarm.internal.guard;

import dev.starling.core.overlay.store.WriteGuard;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The unfinished calls under the leases of one node, for which their releases wait. Thread-safe.
 */
public final class OpenCalls {
  private final Map<CompletableFuture<?>, Predicate<WriteGuard>> open = new ConcurrentHashMap<>();

  /**
   * Keeps a call until it has ended.
   *
   * @param delays whether the release of a lease waits for it. Runs on the thread that releases
   */
  public void add(CompletableFuture<?> ended, Predicate<WriteGuard> delays) {
    open.put(ended, delays);
    var _ = ended.whenComplete((_, _) -> open.remove(ended));
  }

  /** Returns a future that is done when the present calls under a lease have ended in any way. */
  public CompletableFuture<?> under(WriteGuard lease) {
    return CompletableFuture.allOf(
        open.entrySet().stream()
            .filter(call -> call.getValue().test(lease))
            .map(Map.Entry::getKey)
            .toArray(CompletableFuture<?>[]::new));
  }
}
