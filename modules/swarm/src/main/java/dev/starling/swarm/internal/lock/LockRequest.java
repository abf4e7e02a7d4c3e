package dev.starling.swarm.internal.lock;

import dev.starling.core.api.LockException;
import dev.starling.core.lock.LockTerms;
import dev.starling.core.message.LockEntry;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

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
    HeldLease lease = new HeldLease(locks, terms, Thread.currentThread());
    CompletableFuture<Lease> granted = lease.acquire(0);
    try {
      return Optional.of(locks.join(granted));
    } catch (LockException e) {
      if (e.reason() != LockException.Reason.TAKEN) {
        throw e;
      }
      return Optional.empty();
    } catch (RuntimeException e) {
      lease.withdraw();
      throw e;
    }
  }

  @Override
  public Lease acquire(Duration wait) throws InterruptedException {
    long waitMillis = millis("wait", wait, 0);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    HeldLease lease = new HeldLease(locks, terms, Thread.currentThread());
    try {
      return locks.get(lease.acquire(waitMillis));
    } catch (InterruptedException | IllegalStateException e) {
      lease.withdraw();
      throw e;
    }
  }

  @Override
  public CompletableFuture<Lease> acquireAsync(Duration wait) {
    HeldLease lease = new HeldLease(locks, terms, null);
    CompletableFuture<Lease> granted = lease.acquire(millis("wait", wait, 0));
    var unused =
        granted.whenComplete(
            (result, failure) -> {
              if (!lease.equals(result) && !(failure instanceof LockException)) {
                lease.withdraw();
              }
            });
    return granted;
  }

  @Override
  public String toString() {
    return "lock " + name();
  }
}
