package dev.starling.app.cli.lock;

import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.erldist.support.Daemons;
import java.time.Duration;

/** Renews a lease on a thread of its own, because a request may hang. Thread-safe. */
final class Renewal implements AutoCloseable {
  private static final String SILENT = "the node has not answered in time";

  private final RemoteLease lease;
  private final Duration interval;
  private final Thread thread = Daemons.create("renewal", this::repeat);
  private volatile long endNanos;
  private volatile boolean lost;
  private volatile String failure = SILENT;

  /** Renews the lease at once, since it may be as old as the wait for it, and then regularly. */
  Renewal(RemoteLease lease, Duration interval) throws NotReachableException, ApiException {
    this.lease = lease;
    this.interval = interval;
    this.endNanos = lease.renew();
    thread.start();
  }

  private void repeat() {
    while (!lost) {
      try {
        Thread.sleep(interval.toMillis());
        endNanos = lease.renew();
        failure = SILENT;
      } catch (NotReachableException | ApiException e) {
        failure = String.valueOf(e.getMessage());
        lost = e instanceof ApiException refusal && refusal.status() == RemoteLease.NOT_FOUND;
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** Returns when the lease ends without another renewal, by {@link System#nanoTime}. */
  long endNanos() {
    return endNanos;
  }

  /** Returns whether the node no longer knows the lease. */
  boolean isLost() {
    return lost;
  }

  /** Returns why there is no later renewal. */
  String failure() {
    return failure;
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
