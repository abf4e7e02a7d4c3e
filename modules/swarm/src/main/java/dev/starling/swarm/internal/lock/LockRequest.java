package dev.starling.swarm.internal.lock;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Token;
import dev.starling.core.lock.client.Claim;
import dev.starling.core.lock.client.LockTerms;
import dev.starling.core.message.LockEntry;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.internal.guard.Client;
import dev.starling.swarm.internal.host.Requester;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/** Implements {@link NamedLock}. */
record LockRequest(Locks locks, LockTerms terms) implements NamedLock {
  LockRequest {
    checkOrder(terms.minMillis(), terms.maxMillis());
  }

  static void checkOrder(long minMillis, long maxMillis) {
    if (maxMillis > 0 && minMillis > maxMillis) {
      throw new IllegalArgumentException(
          "the minimum holding time of %s ms is longer than the maximum of %s ms"
              .formatted(minMillis, maxMillis));
    }
  }

  /** Rounds up, and throws an {@link IllegalArgumentException} if the time is out of range. */
  static long millis(String what, Duration time, long least) {
    if (time.isNegative()
        || time.compareTo(Duration.ofMillis(LockEntry.MAX_MILLIS)) > 0
        || (time.isZero() && least > 0)) {
      throw new IllegalArgumentException(
          "%s: %s is not usable; accepted: %s ms to 366 days".formatted(what, time, least));
    }
    return time.plusNanos(999_999).toMillis();
  }

  @Override
  public String name() {
    return terms.name();
  }

  @Override
  public NamedLock atLeast(Duration minimum) {
    return with(terms.owner(), millis("atLeast", minimum, 0), terms.maxMillis());
  }

  @Override
  public NamedLock atMost(Duration maximum) {
    return with(terms.owner(), terms.minMillis(), millis("atMost", maximum, 1));
  }

  @Override
  public NamedLock ownedBy(String owner) {
    LockEntry.checkOwner(owner);
    return with(owner, terms.minMillis(), terms.maxMillis());
  }

  @Override
  public NamedLock withoutSharedData() {
    return new LockRequest(
        locks, new LockTerms(name(), terms.owner(), terms.minMillis(), terms.maxMillis(), false));
  }

  private NamedLock with(String owner, long minMillis, long maxMillis) {
    return new LockRequest(locks, terms.with(owner, minMillis, maxMillis));
  }

  @Override
  public Optional<Lease> tryAcquire() {
    return Optional.ofNullable(takeIfFree()).map(HeldLease::handleForThread);
  }

  @Nullable HeldLease takeIfFree() {
    try {
      return acquireUninterruptibly(0);
    } catch (LockException e) {
      if (e.reason() != LockException.Reason.TAKEN) {
        throw e;
      }
      return null;
    }
  }

  HeldLease acquireUninterruptibly(long waitMillis) {
    HeldLease lease = new HeldLease(locks, terms, Thread.currentThread());
    try {
      locks.join(lease.acquire(waitMillis));
      return lease;
    } catch (LockException e) {
      throw e;
    } catch (RuntimeException e) {
      lease.withdraw();
      throw e;
    }
  }

  @Override
  public Lease acquire(Duration wait) throws InterruptedException {
    return take(wait).handleForThread();
  }

  HeldLease take(Duration wait) throws InterruptedException {
    long waitMillis = millis("wait", wait, 0);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    HeldLease lease = new HeldLease(locks, terms, Thread.currentThread());
    try {
      locks.get(lease.acquire(waitMillis));
      return lease;
    } catch (InterruptedException | IllegalStateException e) {
      lease.withdraw();
      throw e;
    } catch (LockException e) {
      if (e.reason() != LockException.Reason.TAKEN || !locks.isAcquiredByThisThread(name())) {
        throw e;
      }
      throw new LockException(
          e.reason(),
          e.getMessage() + "; this thread has acquired it itself, and only asLock() is reentrant");
    }
  }

  @Override
  public CompletableFuture<Lease> acquireAsync(Duration wait) {
    HeldLease lease = new HeldLease(locks, terms, null);
    CompletableFuture<Lease> granted = lease.acquire(millis("wait", wait, 0));
    Grant grant = new Grant(locks.calls.callbacks(), lease.handle(), lease::withdraw);
    Object caller = Client.orThread();
    var unused =
        granted.whenComplete((same, failure) -> {
          if (failure == null) {
            lease.becomeAsync(caller);
          }
          grant.answer(failure);
        });
    return grant.future;
  }

  @Override
  public Lock asLock() {
    return new ThreadLock(this);
  }

  @Override
  public Optional<Lease> leaseOfThread() {
    return Optional.ofNullable(locks.holds.get(new ThreadLock.Key(name(), Thread.currentThread())))
        .map(ThreadLock.Hold::lease);
  }

  @Override
  public CompletionStage<Boolean> forceRelease(Token token) {
    String sortable = token.sortable();
    CompletableFuture<Boolean> freed = locks.calls.open();
    Claim.Caller caller =
        new ForcedRelease(
            locks.self,
            name(),
            token,
            Requester.current(),
            locks.caller(freed, ForcedRelease::isDone));
    locks.input((client, now) -> client.force(now, name(), sortable, caller));
    return freed;
  }

  @Override
  public String toString() {
    return "lock " + name();
  }
}
