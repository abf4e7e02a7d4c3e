package dev.starling.swarm.internal.leader;

import dev.starling.core.api.StoredLease;
import dev.starling.core.port.LeasePort;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.support.Daemons;
import dev.starling.swarm.LeaseStore;
import dev.starling.swarm.internal.loop.CoreAccess;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** Calls a {@link LeaseStore} on a thread of its own, and passes the results to the core. */
public final class LeaseCalls implements LeasePort, AutoCloseable {
  /** A shorter timeout would not let the first call establish a TLS connection. */
  private static final Duration MIN_TIMEOUT = Duration.ofSeconds(2);

  private final LeaseStore store;
  private final String name;
  private final Duration timeout;
  private final Supplier<CoreAccess> loop;
  private final ExecutorService thread;

  /**
   * Creates the calls of one node.
   *
   * @param lease half of it is the timeout, so that a second attempt can still renew it
   */
  public LeaseCalls(LeaseStore store, Duration lease, String node, Supplier<CoreAccess> loop) {
    this.store = store;
    this.name = store.name();
    this.timeout = Collections.max(List.of(lease.dividedBy(2), MIN_TIMEOUT));
    this.loop = loop;
    this.thread = Executors.newSingleThreadExecutor(Daemons.named("starling-lease-" + node));
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void read() {
    call(() -> Optional.of(store.read(timeout)));
  }

  @Override
  public void write(StoredLease lease) {
    call(() -> store.write(lease, timeout));
  }

  /** Starts after the input, so that readers see the end of a term before the store does. */
  private void call(Callable<Optional<StoredLease>> call) {
    loop.get().afterInput(() -> thread.execute(() -> perform(call)));
  }

  private void perform(Callable<Optional<StoredLease>> call) {
    try {
      StoredLease answer = call.call().orElse(null);
      loop.get().input((core, now) -> core.topology().handleLeaseAnswer(now, answer));
    } catch (Throwable t) {
      String why = Causes.describe(t);
      loop.get().input((core, now) -> core.topology().handleLeaseFailure(now, why));
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
