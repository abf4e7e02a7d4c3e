package dev.starling.swarm.internal.guard;

import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.swarm.Lease;
import dev.starling.swarm.TaskTerm;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What puts writes under a lease.
 *
 * @param node the shared data of the node that has the lease, as its identity
 * @param term null unless a thread works in this term, which can end before the lease
 * @param ofTask whether it guards the work of a job, a shard or a singleton
 */
public record Guard(Object node, WriteGuard writeGuard, @Nullable TaskTerm term, boolean ofTask) {
  public Guard(Object node, WriteGuard writeGuard) {
    this(node, writeGuard, null, false);
  }

  /** Returns the guard of a lease or a term; null if it carries no data, or no node has made it. */
  public static @Nullable Guard of(Object lease) {
    Object origin = Objects.requireNonNull(lease, "the lease must not be null");
    while (origin instanceof LeaseScope.Derived derived) {
      origin = derived.origin();
    }
    return origin instanceof Guard guard ? guard : null;
  }

  /** Returns whether a write was made under a lease. */
  public static boolean hasWrites(Lease lease) {
    Guard guard = of(lease);
    return guard != null && guard.writeGuard().hasWrites();
  }
}
