package dev.starling.swarm.internal.host;

import dev.starling.core.overlay.store.Tenure;
import dev.starling.swarm.Lease;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What puts writes under a lease.
 *
 * @param node the shared data of the node that has the lease, as its identity
 */
public record Guard(Object node, Tenure tenure) {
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
    return guard != null && guard.tenure().hasWrites();
  }
}
