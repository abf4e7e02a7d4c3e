package dev.starling.spring.internal.locks;

import dev.starling.core.api.LockException;
import dev.starling.erldist.internal.Throttle;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.util.ClassUtils;

/**
 * A lock of the {@code LockRegistry}. Spring Integration expects {@code tryLock} to keep to its
 * time, and to return false if the lock cannot be had for the moment.
 */
public class RegistryLock implements Lock {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final Throttle WARNINGS = new Throttle(1, Duration.ofMinutes(1), System::nanoTime);

  /** Spring Integration 6 lacks it. */
  private static final boolean HAS_DISTRIBUTED =
      ClassUtils.isPresent(
          "org.springframework.integration.support.locks.DistributedLock",
          RegistryLock.class.getClassLoader());

  private final Swarm swarm;
  private final NamedLock named;

  private RegistryLock(Swarm swarm, NamedLock named) {
    this.swarm = swarm;
    this.named = named;
  }

  public static Lock of(Swarm swarm, String name) {
    NamedLock named = swarm.lock(name);
    return HAS_DISTRIBUTED ? Distributed.create(swarm, named) : new RegistryLock(swarm, named);
  }

  @Override
  public void lock() {
    named.asLock().lock();
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    named.asLock().lockInterruptibly();
  }

  @Override
  public boolean tryLock() {
    boolean interrupted = Thread.interrupted();
    try {
      return tryLock(0, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      interrupted = true;
      return false;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    if (named.leaseOfThread().isPresent() || Thread.currentThread().isInterrupted()) {
      return named.asLock().tryLock(time, unit);
    }
    long waitNanos = Math.max(0, unit.toNanos(time));
    long startNanos = System.nanoTime();
    long leftNanos = waitNanos;
    do {
      try {
        return ask(leftNanos);
      } catch (LockException e) {
        if (e.reason() != LockException.Reason.UNAVAILABLE) {
          throw e;
        }
        LOG.log(
            WARNINGS.take() ? Level.WARNING : Level.DEBUG,
            "cannot get the {0}: {1}",
            named,
            e.getMessage());
      }
      TimeUnit.NANOSECONDS.sleep(
          Math.min(PAUSE_NANOS, waitNanos - (System.nanoTime() - startNanos)));
      leftNanos = waitNanos - (System.nanoTime() - startNanos);
    } while (leftNanos > 0 && hasStarted());
    return false;
  }

  /**
   * A request without a time waits for an election. That is right only for the first one, or work
   * of the start would be skipped on all instances.
   */
  private boolean ask(long waitNanos) throws InterruptedException {
    if (waitNanos > 0 || !hasStarted()) {
      return named.asLock().tryLock(waitNanos, TimeUnit.NANOSECONDS);
    }
    if (HostedNode.leaderOf(swarm).isEmpty()) {
      throw nobodyLeads();
    }
    return askWhileLed();
  }

  /** A leader may take its time, as on a slow link. */
  private boolean askWhileLed() throws InterruptedException {
    Interrupter interrupter = new Interrupter();
    Thread watch = Thread.startVirtualThread(() -> interruptWithoutLeader(interrupter));
    try {
      return named.asLock().tryLock(0, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      if (interrupter.hasInterrupted()) {
        throw nobodyLeads();
      }
      throw e;
    } finally {
      interrupter.end();
      watch.interrupt();
    }
  }

  /** No event tells of a leader that does not command yet, so this looks for one. */
  private void interruptWithoutLeader(Interrupter interrupter) {
    try {
      do {
        TimeUnit.NANOSECONDS.sleep(PAUSE_NANOS);
      } while (HostedNode.leaderOf(swarm).isPresent());
      interrupter.interrupt();
    } catch (InterruptedException _) {
      // The request has ended.
    }
  }

  private static LockException nobodyLeads() {
    return new LockException(LockException.Reason.UNAVAILABLE, "there is no commander");
  }

  private boolean hasStarted() {
    return HostedNode.of(swarm).keepsServing();
  }

  @Override
  public void unlock() {
    named.asLock().unlock();
  }

  @Override
  public Condition newCondition() {
    return named.asLock().newCondition();
  }

  @Override
  public String toString() {
    return named.toString();
  }

  final Lock expiring(Duration timeToLive) {
    return new RegistryLock(swarm, named.atMost(timeToLive));
  }

  private static final class Distributed extends RegistryLock implements DistributedLock {
    private Distributed(Swarm swarm, NamedLock named) {
      super(swarm, named);
    }

    /** Keeps the verifier of the outer class from loading this one. */
    static Lock create(Swarm swarm, NamedLock named) {
      return new Distributed(swarm, named);
    }

    @Override
    public void lock(Duration timeToLive) {
      expiring(timeToLive).lock();
    }

    @Override
    public boolean tryLock(Duration wait, Duration timeToLive) throws InterruptedException {
      return expiring(timeToLive).tryLock(TimeUnit.NANOSECONDS.convert(wait), TimeUnit.NANOSECONDS);
    }
  }
}
