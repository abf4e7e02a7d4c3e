package dev.starling.shedlock;

import dev.starling.core.api.LockException;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * Keeps the locks of ShedLock in the {@linkplain Swarm#lock named locks} of the swarm. {@code
 * lockAtLeastFor} and {@code lockAtMostFor} count from the grant, so wall clocks do not matter.
 *
 * <p>A request waits up to three leases for an election, and up to 30 s after the creation of this
 * provider for the first one. If it gets no answer, or gets it later than {@code lockAtLeastFor},
 * it returns no lock and logs why. Thread-safe.
 */
public final class SwarmLockProvider implements ExtensibleLockProvider, AutoCloseable {
  private static final Logger LOG = System.getLogger("dev.starling.shedlock");

  /** How long after the start a request waits for the first leader. */
  private static final Duration FIRST_ELECTION = Duration.ofSeconds(30);

  /** An answer that takes no longer is never too late. */
  private static final Duration PROMPT = Duration.ofSeconds(1);

  private static final Duration SHORTEST = Duration.ofMillis(1);
  private static final Duration LONGEST = Duration.ofDays(366);

  private final Swarm swarm;
  private final long createdNanos = System.nanoTime();
  private final CountDownLatch firstElection = new CountDownLatch(1);
  private final Subscription watch;

  /**
   * Creates a provider on a node that the caller closes.
   *
   * @throws IllegalStateException if the node refuses locks because no quorum is chosen, or a
   *     quorum size above 1
   */
  public SwarmLockProvider(Swarm swarm) {
    String refusal = HostedNode.of(swarm).quorumRefusal();
    if (refusal != null) {
      throw new IllegalStateException("ShedLock needs a quorum: " + refusal);
    }
    this.swarm = swarm;
    watch =
        swarm.topology().watchCommander(each -> each.ifPresent(any -> firstElection.countDown()));
    swarm.topology().commander().ifPresent(any -> firstElection.countDown());
  }

  /**
   * Ends the waiting for the first election, so that a scheduler can stop without delay. Locks stay
   * taken, and later requests still work.
   */
  @Override
  public void close() {
    firstElection.countDown();
    watch.close();
  }

  /**
   * Takes a lock if it is free.
   *
   * @throws LockException if the table of locks is full, or this node may not write
   * @throws IllegalArgumentException if {@link Swarm#lock} refuses the name
   */
  @Override
  public Optional<SimpleLock> lock(LockConfiguration lock) {
    long askedNanos = System.nanoTime();
    try {
      awaitFirstLeader();
      Optional<Lease> lease =
          swarm.lock(lock.getName()).atMost(atMost(lock)).atLeast(atLeast(lock)).tryAcquire();
      if (lease.isPresent() && isTooLate(lock, askedNanos)) {
        try (Lease late = lease.get()) {
          late.extend(Duration.ZERO, atMost(lock)); // Takes back the minimum.
        }
        return skip(
            lock, "the answer took longer than lockAtLeastFor, so it may have run elsewhere");
      }
      return lease.map(each -> new Held(lock, each));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (LockException e) {
      return switch (e.reason()) {
        case TAKEN, UNAVAILABLE -> skip(lock, String.valueOf(e.getMessage()));
        case FULL, NOT_ALLOWED -> throw e;
      };
    }
  }

  /**
   * No event tells of a leader that grants locks and does not command yet, so this looks for one.
   */
  private void awaitFirstLeader() throws InterruptedException {
    while (HostedNode.leaderOf(swarm).isEmpty()
        && System.nanoTime() - createdNanos < FIRST_ELECTION.toNanos()) {
      if (firstElection.await(50, TimeUnit.MILLISECONDS)) {
        return;
      }
    }
  }

  /**
   * Returns whether another instance can have held the lock for its minimum time while this request
   * was under way. The time before the leader's election does not count: then all have waited.
   */
  private boolean isTooLate(LockConfiguration lock, long askedNanos) {
    Duration waited = Duration.ofNanos(System.nanoTime() - askedNanos);
    // The number of a term is the wall clock at its election, or higher.
    Duration commanded =
        HostedNode.leaderOf(swarm)
            .map(each -> Duration.ofMillis(System.currentTimeMillis() - each.token().term()))
            .orElse(waited);
    Duration allowed = max(atLeast(lock), PROMPT);
    return !atLeast(lock).isZero() && min(waited, commanded).compareTo(allowed) > 0;
  }

  private static Optional<SimpleLock> skip(LockConfiguration lock, String why) {
    LOG.log(Level.WARNING, "this instance skips the task {0}: {1}", lock.getName(), why);
    return Optional.empty();
  }

  private static Duration atLeast(LockConfiguration lock) {
    return min(max(lock.getLockAtLeastFor(), Duration.ZERO), LONGEST);
  }

  private static Duration atMost(LockConfiguration lock) {
    return min(max(lock.getLockAtMostFor(), SHORTEST), LONGEST);
  }

  private static Duration min(Duration a, Duration b) {
    return a.compareTo(b) <= 0 ? a : b;
  }

  private static Duration max(Duration a, Duration b) {
    return a.compareTo(b) >= 0 ? a : b;
  }

  private static final class Held extends AbstractSimpleLock {
    private final Lease lease;

    Held(LockConfiguration lock, Lease lease) {
      super(lock);
      this.lease = lease;
    }

    @Override
    protected void doUnlock() {
      try {
        lease.close();
      } catch (LockException lost) {
        // ShedLock unlocks in a finally block, where an exception would hide that of the task.
        LOG.log(Level.WARNING, String.valueOf(lost.getMessage()));
      }
    }

    /** Throws if no commander answers, which leaves this lock valid, so that it can be unlocked. */
    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration longer) {
      if (lease.extend(atLeast(longer), atMost(longer))) {
        return Optional.of(new Held(longer, lease));
      }
      doUnlock();
      return Optional.empty();
    }
  }
}
