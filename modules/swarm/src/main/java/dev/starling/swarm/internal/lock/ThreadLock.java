package dev.starling.swarm.internal.lock;

import dev.starling.core.api.LockException;
import dev.starling.core.message.LockEntry;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/** Implements {@link dev.starling.swarm.NamedLock#asLock}. The node keeps the state. */
final class ThreadLock implements Lock {
  private static final Duration LONGEST = Duration.ofMillis(LockEntry.MAX_MILLIS);

  record Key(String name, Thread thread) {}

  /** A lease, and how often its thread has locked it. */
  record Hold(HeldLease lease, long count) {}

  private final LockRequest request;
  private final Locks locks;

  ThreadLock(LockRequest request) {
    this.request = request;
    this.locks = request.locks();
  }

  @Override
  public void lock() {
    if (!reenter()) {
      warnOfOwnLease();
      enter(request.acquireUninterruptibly(LONGEST.toMillis()));
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    checkInterrupt();
    if (!reenter()) {
      warnOfOwnLease();
      enter(request.take(LONGEST));
    }
  }

  @Override
  public boolean tryLock() {
    return reenter() || enter(request.takeIfFree());
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    checkInterrupt();
    Duration wait = Duration.ofNanos(Math.max(0, Math.min(unit.toNanos(time), LONGEST.toNanos())));
    try {
      return reenter() || enter(request.take(wait));
    } catch (LockException e) {
      if (e.reason() != LockException.Reason.TAKEN) {
        throw e;
      }
      return false;
    }
  }

  @Override
  public void unlock() {
    Hold hold = locks.holds.get(key());
    if (hold == null) {
      throw new IllegalMonitorStateException("this thread does not hold the " + request);
    }
    boolean current = hold.lease().isExclusive();
    if (hold.count() > 1) {
      locks.holds.put(key(), new Hold(hold.lease(), hold.count() - 1));
    } else {
      locks.holds.remove(key());
      hold.lease().closeQuietly();
      if (current && hold.lease().mayHaveLostWrites()) {
        throw Locks.notHandedOver(hold.lease());
      }
    }
    if (!current) {
      throw lost(hold);
    }
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a named lock has no conditions");
  }

  private boolean reenter() {
    Hold hold = locks.holds.get(key());
    if (hold == null) {
      return false;
    }
    if (!hold.lease().isExclusive()) {
      throw lost(hold);
    }
    locks.holds.put(key(), new Hold(hold.lease(), hold.count() + 1));
    return true;
  }

  private boolean enter(@Nullable HeldLease lease) {
    if (lease != null) {
      lease.becomeThreadLock();
      locks.holds.put(key(), new Hold(lease, 1));
    }
    return lease != null;
  }

  /** It is no error, since another thread may close that lease. */
  private void warnOfOwnLease() {
    if (locks.isAcquiredByThisThread(request.name())) {
      Locks.LOG.log(
          Level.WARNING,
          "the thread {0} waits for the {1}, of which it has acquired a lease itself",
          Thread.currentThread().getName(),
          request);
    }
  }

  private LockException lost(Hold hold) {
    return new LockException(
        LockException.Reason.UNAVAILABLE,
        "the lock \"%s\" was lost while this thread held it: %s"
            .formatted(request.name(), hold.lease().whyLost()));
  }

  private static void checkInterrupt() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  private Key key() {
    return new Key(request.name(), Thread.currentThread());
  }

  @Override
  public String toString() {
    return request.toString();
  }
}
