package dev.starling.swarm.internal;

import dev.starling.core.SwarmCore;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Waits before a node leaves, until its last writes are stored and another member has received
 * them. A program may connect, write a value and end within a tenth of a second, which is less than
 * two nodes need to compare their data.
 */
final class LastWrites {
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private LastWrites() {}

  /** Waits at most 10 s for the disk, and then at most 10 s for a member. */
  static void await(CoreLoop loop) {
    try {
      if (loop.backlog().awaitEmpty(MAX_WAIT_NANOS)) {
        loop.when(LastWrites::areReceived).get(MAX_WAIT_NANOS, TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | CancellationException | TimeoutException e) {
      // The node leaves anyway.
    }
  }

  /** Waits at most a second until the other nodes have read that this one has left. */
  static void awaitFarewell(CoreLoop loop) {
    try {
      loop.when(core -> !core.sessions().awaitsFarewell()).get(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | CancellationException | TimeoutException e) {
      // A node that does not read in time finds this one down.
    }
  }

  /** One member is enough, since the members exchange their data. Others may not respond. */
  private static boolean areReceived(SwarmCore core) {
    return core.overlay().areOwnWritesReceived()
        || (!core.overlay().hasMembers() && !core.sessions().isJoining());
  }
}
