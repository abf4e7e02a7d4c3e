package dev.starling.testkit.support;

import dev.starling.core.api.StoredLease;
import dev.starling.swarm.LeaseStore;
import java.time.Duration;
import java.util.Optional;

/** A lease store for real nodes. Its lease begins as released, so the first node need not wait. */
public final class MemoryLeases implements LeaseStore {
  private StoredLease stored = new StoredLease("0", "", 1, Duration.ZERO);
  private int writes;

  @Override
  public String name() {
    return "the lease in memory";
  }

  @Override
  public synchronized StoredLease read(Duration timeout) {
    return stored;
  }

  @Override
  public synchronized Optional<StoredLease> write(StoredLease next, Duration timeout) {
    boolean matches = next.version().equals(stored.version());
    stored = matches ? next.withVersion(Integer.toString(++writes)) : stored;
    return Optional.of(stored).filter(any -> matches);
  }
}
