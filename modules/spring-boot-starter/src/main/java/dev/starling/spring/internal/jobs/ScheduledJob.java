package dev.starling.spring.internal.jobs;

import dev.starling.core.api.LockException;
import dev.starling.spring.CommanderGate;
import dev.starling.spring.CommanderOnly;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.util.ReflectionUtils;

/**
 * A scheduled {@link CommanderOnly} method. An instance without a term keeps the latest call of the
 * scheduler, and makes up for it if it gets one. No thread waits meanwhile.
 *
 * <p>All instances get a call for each cron time. Whoever runs it first takes a lock named after
 * that time, which stays taken until nobody may make up for the run any more. So a change of the
 * commander neither loses the run nor repeats it.
 *
 * <p>A call for a rate or a delay belongs to one instance. It is kept only while nobody has the
 * job.
 */
final class ScheduledJob implements SchedulingAwareRunnable {
  /** How far the wall clocks of the instances may differ. */
  private static final Duration MAX_SKEW = Duration.ofSeconds(10);

  private final Supplier<List<String>> names;
  private final Swarm swarm;
  private final JobGate gate;
  private final BooleanSupplier isStopping;
  private final AtomicReference<@Nullable Run> waiting = new AtomicReference<>();

  /** Calls of the scheduler share it, as they may overlap. A late run overlaps none of them. */
  private final ReadWriteLock turns = new ReentrantReadWriteLock();

  /** That of the latest call. It changes when a refresh creates the bean again. */
  private volatile ScheduledMethod.Timing timing;

  private record Run(Callable<@Nullable Object> work, CronTimes.@Nullable Due due) {}

  /**
   * Creates a job.
   *
   * @param names of the locks that claim a cron time; the same on all instances
   */
  ScheduledJob(
      Supplier<List<String>> names,
      ScheduledMethod.Timing timing,
      Swarm swarm,
      JobGate gate,
      BooleanSupplier isStopping) {
    this.names = names;
    this.timing = timing;
    this.swarm = swarm;
    this.gate = gate;
    this.isStopping = isStopping;
  }

  boolean hasCron() {
    return timing.cron() != null;
  }

  /** Handles a call of the scheduler. */
  void call(Callable<@Nullable Object> work, ScheduledMethod.Timing timing) throws Exception {
    this.timing = timing;
    CronTimes cron = timing.cron();
    Run run = new Run(work, cron == null ? null : cron.latest(Instant.now()));
    turns.readLock().lock();
    try {
      // Before the attempt, so that a term that begins meanwhile finds it.
      waiting.set(run);
      attempt(run);
    } finally {
      turns.readLock().unlock();
    }
  }

  boolean isWaiting() {
    return waiting.get() != null;
  }

  /** Drops the call that waits. */
  void forget() {
    waiting.set(null);
  }

  @Override
  public String getQualifier() {
    return timing.scheduler();
  }

  /** Runs the call that waits, if there is one and the job has a term here. */
  @Override
  public void run() {
    turns.writeLock().lock();
    try {
      Run run = waiting.get();
      if (run != null) {
        attempt(run);
      }
    } catch (Exception e) {
      ReflectionUtils.rethrowRuntimeException(e);
    } finally {
      turns.writeLock().unlock();
    }
  }

  private void attempt(Run run) throws Exception {
    gate.call(() -> {
      // A deputy's claim would block the scheduler until the election is over.
      if (isStopping.getAsBoolean()
          || (run.due != null && swarm.topology().commander().isEmpty())) {
        return null;
      }
      waiting.compareAndSet(run, null);
      boolean isClaimed = run.due == null || claim(run, run.due);
      return isClaimed && CommanderGate.term().isCurrent() ? run.work.call() : null;
    });
  }

  /** Returns whether no other instance has started this run or will start it. */
  private boolean claim(Run run, CronTimes.Due due) {
    // No other instance has commanded since the run was due. It is ours, however late it is.
    boolean isOwn = gate.hasBeenOpenSince(due.time());
    Instant now = Instant.now();
    if (!now.isBefore(due.deadline())) {
      return isOwn;
    }
    Instant takenUntil = due.deadline().plus(MAX_SKEW);
    Duration hold = Duration.between(now, takenUntil);
    try {
      for (String name : names.get()) {
        Optional<Lease> lease =
            swarm
                .lock(name + ":" + due.time().getEpochSecond())
                .atMost(hold)
                .atLeast(hold)
                .tryAcquire();
        lease.ifPresent(Lease::closeAsync);
        if (lease.isEmpty()) {
          return false;
        }
      }
      // A grant that comes too late may follow the end of another instance's claim.
      return isOwn || Instant.now().isBefore(takenUntil);
    } catch (LockException e) {
      if (e.reason() == LockException.Reason.UNAVAILABLE) {
        waiting.compareAndSet(null, run);
        return false;
      }
      return isOwn;
    }
  }
}
