package dev.starling.swarm;

import dev.starling.core.api.StoredLease;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps the commander's lease and the {@linkplain NamedLock locks} outside of the swarm, for
 * example in the Kubernetes API. A store only has to compare and set one record; the node decides
 * when to take, renew and release the lease.
 *
 * <p>A node calls the methods on a thread of its own, one at a time. They may block up to their
 * timeout. The message of an exception appears in {@link Swarm#problems}, so it names the cause and
 * the cure in one line.
 */
public interface LeaseStore {
  /** Returns what the store is called in problems and logs, such as {@code Lease shop/reports}. */
  String name();

  /**
   * Returns the latest version of the lease; {@link StoredLease#ABSENT} if there is none.
   *
   * @throws IOException if the store cannot be reached, or refuses
   */
  StoredLease read(Duration timeout) throws IOException;

  /**
   * Replaces the lease if the store still has {@code lease.version()}, or creates it if that is
   * empty and the store has none.
   *
   * @return the lease with its new version; empty if the store has another version
   * @throws IOException if the store cannot be reached, or refuses. The write may have happened
   */
  Optional<StoredLease> write(StoredLease lease, Duration timeout) throws IOException;
}
