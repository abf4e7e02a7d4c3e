package dev.starling.swarm.internal.lock;

import dev.starling.swarm.Lease;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Follows the lease of {@code acquireAsync} through the stages that depend on it. A stage that has
 * timed out, was cancelled or has failed for another reason never runs its function, so nobody
 * would close the lease. The request is therefore withdrawn when no chain of stages can end in its
 * use.
 *
 * <p><b>Invariant: a lease is either received or withdrawn, never both.</b> Each function and each
 * getter of a {@link GrantStage} passes the lease through {@link #receive} first.
 *
 * <p>Futures that the program combines with these, such as by {@code allOf}, tell nothing of their
 * fate. A lease that may have reached one counts as received.
 */
final class Grant {
  final Executor callbacks;
  final GrantStage<Lease> future;
  final Lease lease;
  private final Runnable withdraw;
  private boolean received;
  private boolean ended;

  /**
   * Begins to wait.
   *
   * @param withdraw ends the request or its lease
   */
  Grant(Executor callbacks, Lease lease, Runnable withdraw) {
    this.callbacks = callbacks;
    this.lease = lease;
    this.withdraw = withdraw;
    this.future = new GrantStage<>(this);
    future.follow();
  }

  /** The request has ended. */
  void answer(@Nullable Throwable failure) {
    boolean first;
    synchronized (this) {
      first = !ended && !future.isDone();
      if (first) {
        ended = failure != null;
        received = !ended && future.hasForeignDependents();
      }
    }
    if (failure != null) {
      future.completeExceptionally(failure);
    } else if (first && !future.complete(lease)) {
      withdraw.run();
    }
  }

  /** Returns whether the stages still need to be followed. */
  synchronized boolean isOpen() {
    return !received;
  }

  boolean isLease(@Nullable Object value) {
    return lease.equals(value);
  }

  /**
   * The program is about to see a value.
   *
   * @throws CancellationException if it is the lease, and that is withdrawn
   */
  synchronized <T extends @Nullable Object> T receive(T value) {
    if (isLease(value)) {
      if (ended) {
        throw abandonment();
      }
      received = true;
    }
    return value;
  }

  /** Withdraws the request if no stage wants the lease any more. */
  void check() {
    synchronized (this) {
      if (received || ended || isWanted()) {
        return;
      }
      ended = true;
    }
    withdraw.run();
    if (!future.completeExceptionally(abandonment()) && isLease(future.peek())) {
      future.withdrawn = true;
      future.obtrudeException(abandonment());
    }
  }

  private boolean isWanted() {
    Queue<GrantStage<?>> stages = new ArrayDeque<>(List.of(future));
    for (GrantStage<?> stage = stages.poll(); stage != null; stage = stages.poll()) {
      if (stage.mayPassLease()) {
        if (stage.dependents.isEmpty() || stage.waiting > 0) {
          return true;
        }
        stages.addAll(stage.dependents);
      }
    }
    return false;
  }

  private static CancellationException abandonment() {
    return new CancellationException("all stages that waited for the lock were given up");
  }
}
