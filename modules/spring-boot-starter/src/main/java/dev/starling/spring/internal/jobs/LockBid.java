package dev.starling.spring.internal.jobs;

import dev.starling.core.api.HeldLock;
import dev.starling.core.api.LockException;
import dev.starling.core.api.NodeStatus;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;

/** Keeps asking for one lock, without blocking. Belongs to one thread. */
final class LockBid {
  private static final Duration WAIT = Duration.ofSeconds(10);
  private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  private final Swarm swarm;
  private final String name;
  private final Runnable changed;
  private @Nullable CompletableFuture<Lease> pending;
  private @Nullable Lease lease;
  private long nextNanos = System.nanoTime();
  private boolean answered;
  private String refusal = "";

  /** The node that had the lock when it was last found taken. */
  private volatile String holder = "";

  /**
   * Asks for nothing yet.
   *
   * @param changed is called on any thread when {@link #poll} may have news
   */
  LockBid(Swarm swarm, String name, Runnable changed) {
    this.swarm = swarm;
    this.name = name;
    this.changed = changed;
  }

  /** Returns the lease if it lasts. Otherwise sees to it that a request is under way. */
  @Nullable Lease poll() {
    if (lease != null && !lease.isCurrent()) {
      withdraw();
    }
    if (pending != null && pending.isDone()) {
      takeAnswer(pending);
      pending = null;
    }
    if (lease == null && pending == null && System.nanoTime() - nextNanos >= 0) {
      pending = swarm.lock(name).acquireAsync(answered ? WAIT : Duration.ZERO);
      var unused = pending.whenComplete((granted, failure) -> changed.run());
    }
    return lease;
  }

  private void takeAnswer(CompletableFuture<Lease> answer) {
    answered = true;
    refusal = "";
    try {
      lease = answer.join();
      lease.onLost(cause -> changed.run());
      holder = "";
    } catch (RuntimeException e) {
      Throwable cause = NestedExceptionUtils.getMostSpecificCause(e);
      if (!(cause instanceof LockException refused)
          || refused.reason() != LockException.Reason.TAKEN) {
        refusal = String.valueOf(cause.getMessage());
        nextNanos = System.nanoTime() + PAUSE_NANOS;
      } else if (!isHeldByMember()) {
        findHolder();
      }
    }
  }

  private void findHolder() {
    var unused =
        swarm
            .locks()
            .thenAccept(all -> {
              holder =
                  all.stream()
                      .filter(each -> each.name().equals(name))
                      .map(HeldLock::node)
                      .findAny()
                      .orElse("");
              changed.run();
            });
  }

  /** Returns whether the first request has no answer yet. */
  boolean isUndecided() {
    return pending != null && !answered;
  }

  /** Returns whether another node has the lock, and is not known to have crashed. */
  boolean isHeldByMember() {
    return !holder.isEmpty()
        && swarm
            .monitor()
            .health(holder)
            .filter(each -> each.status() == NodeStatus.HEALTHY)
            .isPresent();
  }

  /** Returns why the last request has failed although the lock may be free; otherwise empty. */
  String refusal() {
    return refusal;
  }

  /** Gives up the request and the lease. */
  void withdraw() {
    if (pending != null && !pending.cancel(false)) {
      var unused = pending.thenAccept(Lease::closeAsync);
    }
    if (lease != null) {
      var unused = lease.closeAsync();
    }
    pending = null;
    lease = null;
    answered = false;
    refusal = "";
    holder = "";
  }
}
