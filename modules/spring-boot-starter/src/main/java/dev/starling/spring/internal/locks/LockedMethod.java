package dev.starling.spring.internal.locks;

import dev.starling.core.api.LockException;
import dev.starling.spring.SwarmLock;
import dev.starling.spring.internal.support.KeyNames;
import dev.starling.spring.internal.support.Transaction;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.guard.LeaseScope;
import dev.starling.swarm.internal.host.Exclusive;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/**
 * Calls one {@link SwarmLock} method under its lock.
 *
 * <p><b>Invariant: a transaction that the method takes part in begins its commit only while the
 * lock is held.</b> That of the caller keeps the lock until its end. It and those that begin within
 * the method check the lock before they commit.
 *
 * @param title the class and the name of the method
 */
public record LockedMethod(String title, KeyExpression key, Duration waitFor) {
  private static final int OWNER_BYTES = 128;

  /** Makes a transaction that has just begun depend on the locks of its thread. */
  public static void handleTransaction() {
    for (var held = EnteredLock.innermost(); held != null; held = held.outer()) {
      guardTransaction(held);
    }
  }

  private static @Nullable Transaction guardTransaction(EnteredLock held) {
    Transaction transaction = Transaction.current();
    if (transaction != null) {
      transaction.beforeCommit(() -> require(held, "before the commit, so there is none"));
    }
    return transaction;
  }

  private static void require(EnteredLock held, String when) {
    if (!held.isCurrent().getAsBoolean()) {
      throw lost(held, when);
    }
  }

  private static LockException lost(EnteredLock held, String when) {
    return new LockException(
        LockException.Reason.UNAVAILABLE,
        "the lock \"%s\" was lost %s".formatted(held.name(), when));
  }

  @Nullable Object call(Swarm swarm, MethodInvocation invocation) throws Throwable {
    NamedLock named = swarm.lock(name(invocation)).ownedBy(KeyNames.fit(title, OWNER_BYTES));
    Lock lock = take(named);
    Lease lease = named.leaseOfThread().orElseThrow();
    EnteredLock held =
        new EnteredLock(lease.name(), lease.token(), lease::isCurrent, EnteredLock.innermost());
    Transaction ofCaller = null;
    Interrupter interrupter = new Interrupter();
    Throwable failure = null;
    // Unlike the guard of asLock, this one does not narrow when the method sees its lease end.
    LeaseScope writes = LeaseScope.enter(lease);
    try {
      ofCaller = guardTransaction(held);
      if (!isNested(held)) {
        lease.onLost(why -> interrupter.interrupt());
      }
      return held.call(() -> proceed(invocation, held, lease));
    } catch (Throwable t) {
      failure = t;
      throw t;
    } finally {
      writes.close();
      interrupter.end();
      if (ofCaller == null) {
        release(lock, failure);
      } else {
        ofCaller.afterEnd(outcome -> release(lock, null));
      }
    }
  }

  private String name(MethodInvocation invocation) {
    try {
      return key.name(invocation.getArguments());
    } catch (RuntimeException e) {
      throw new IllegalArgumentException("@SwarmLock of " + title + ": " + e.getMessage(), e);
    }
  }

  private Lock take(NamedLock named) {
    Lock lock = named.asLock();
    try {
      if (lock.tryLock(waitFor.toMillis(), TimeUnit.MILLISECONDS)) {
        return lock;
      }
      throw new LockException(
          LockException.Reason.TAKEN,
          "%s does not run: the lock \"%s\" is still taken after %s ms"
              .formatted(title, named.name(), waitFor.toMillis()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LockException(
          LockException.Reason.UNAVAILABLE,
          "%s does not run: the wait for the lock \"%s\" was interrupted"
              .formatted(title, named.name()));
    }
  }

  private static boolean isNested(EnteredLock held) {
    for (var outer = held.outer(); outer != null; outer = outer.outer()) {
      if (outer.name().equals(held.name())) {
        return true;
      }
    }
    return false;
  }

  private @Nullable Object proceed(MethodInvocation invocation, EnteredLock held, Lease lease)
      throws Throwable {
    Object result;
    try {
      result = invocation.proceed();
      if (result instanceof Future<?> future) {
        await(future);
      }
    } catch (Exception e) {
      if (e instanceof LockException || held.isCurrent().getAsBoolean()) {
        throw e;
      }
      throw lost(held, "while " + title + " ran, which has failed").initCause(e);
    }
    if (!Exclusive.holds(lease)) {
      throw lost(held, "while " + title + " ran; what it has committed or done stays");
    }
    return result;
  }

  /** The thread of {@code @Async} would wait for it anyway, but without the lock. */
  private static void await(Future<?> future) throws InterruptedException {
    try {
      future.get();
    } catch (ExecutionException | CancellationException e) {
      // The caller finds it in the future.
    }
  }

  /** Throws, or adds to the method's failure, if the next holder may lack the shared writes. */
  private static void release(Lock lock, @Nullable Throwable failure) {
    try {
      lock.unlock();
    } catch (LockException e) {
      if (failure == null) {
        throw e;
      }
      failure.addSuppressed(e);
    }
  }
}
