package dev.starling.swarm.internal.leader;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Commander;
import dev.starling.core.api.Token;
import dev.starling.core.port.Now;
import dev.starling.core.topology.TopologySnapshot;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.internal.LogLimiter;
import dev.starling.swarm.CommanderTask;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.guard.Guard;
import dev.starling.swarm.internal.host.JobView;
import java.lang.System.Logger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts and ends the tasks of {@link dev.starling.swarm.Topology#whileCommander}, and those of
 * shards. Compares them with the topology whenever {@link #update} is called. Thread-safe.
 */
public final class CommanderTasks {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");

  /** The last term for which this node has the shared data. */
  private record Inherited(long term, @Nullable Guard guard) {
    /** For tasks that need no data. */
    static final Inherited ANY = new Inherited(-1, null);

    static final Inherited NONE = new Inherited(0, null);

    boolean covers(Commander commander) {
      return equals(ANY) || term == commander.token().term();
    }
  }

  /** Tasks whose terms do not follow the command. */
  public interface Duty {
    /** Starts and ends its tasks. Returns the nanoseconds until their lease ends; 0 for none. */
    long update(long nowNanos);

    List<TaskSlot> slots();
  }

  final Executor threads;
  final Executor closing;
  final LogLimiter failures;
  final Consumer<BiConsumer<SwarmCore, Now>> inputs;
  private final TaskReports reports;
  private final Supplier<TopologySnapshot> topology;
  private final LongSupplier nanoClock;
  private final Runnable changed;
  private final List<Registration> registrations = new CopyOnWriteArrayList<>();
  private final List<Duty> duties = new CopyOnWriteArrayList<>();

  private final AtomicReference<Inherited> inherited = new AtomicReference<>(Inherited.ANY);

  /** The term that the core passes on once its tasks have returned; 0 if there is none. */
  private final AtomicLong endingTerm = new AtomicLong();

  private volatile boolean ended;
  private volatile boolean timed;
  private volatile boolean starting;
  private volatile boolean paused;

  /**
   * Creates an empty set of tasks.
   *
   * @param nanoClock the clock of the core
   * @param inputs passes an input to the core
   * @param threads starts a thread for each task
   * @param closing runs the code that closes resources of tasks
   * @param changed arranges that {@link #update} is called soon; never called by {@code update}
   */
  public CommanderTasks(
      Supplier<TopologySnapshot> topology,
      LongSupplier nanoClock,
      Consumer<BiConsumer<SwarmCore, Now>> inputs,
      Executor threads,
      Executor closing,
      Runnable changed) {
    this.topology = topology;
    this.nanoClock = nanoClock;
    this.inputs = inputs;
    this.reports = new TaskReports(inputs);
    this.threads = threads;
    this.closing = closing;
    this.changed = changed;
    this.failures = new LogLimiter(LOG, nanoClock);
  }

  /**
   * Adds a task, which starts as soon as this node commands. A deputy runs a job with a name if the
   * commander lacks it.
   */
  Subscription add(@Nullable String job, CommanderTask task) {
    Registration registration = new Registration(job, task);
    registrations.add(registration);
    changed.run();
    return registration;
  }

  void setStarting(boolean next) {
    starting = next;
    changed.run();
  }

  void setPaused(boolean next) {
    paused = next;
    changed.run();
  }

  /** From now on a task waits for {@link #handleData}. Returns whether this is the first call. */
  boolean requireData() {
    return inherited.compareAndSet(Inherited.ANY, Inherited.NONE);
  }

  /** This node has what the commanders before a term have written. */
  void handleData(long term, @Nullable Guard guard) {
    inherited.set(new Inherited(term, guard));
    changed.run();
  }

  /** The command will pass on, so the tasks of this term end. */
  void handleEnding(long term) {
    inherited.set(Inherited.NONE);
    endingTerm.set(term);
    changed.run();
  }

  /** Updates further tasks from now on. */
  public void add(Duty duty) {
    duties.add(duty);
  }

  public void remove(Duty duty) {
    duties.remove(duty);
  }

  /** Arranges that {@link #update} is called soon. */
  public void changed() {
    changed.run();
  }

  /** Returns whether no task may run any more. */
  public boolean hasEnded() {
    return ended;
  }

  /** Returns whether {@link #update} may have work although nothing but the time has changed. */
  public boolean isTimed() {
    return timed;
  }

  /** Returns how often a task threw an exception within its term. */
  public long failed() {
    return failures.failureCount();
  }

  /**
   * Starts and ends tasks.
   *
   * @return nanoseconds until the first term ends if nothing renews it; 0 if there is none
   */
  public long update() {
    long nowNanos = nanoClock.getAsLong();
    TopologySnapshot latest = topology.get();
    long leftNanos = latest.commandLeftNanos(nowNanos);
    Commander commander = latest.commander(nowNanos);
    long ending = endingTerm.get();
    Inherited data = Objects.requireNonNull(inherited.get());
    Token token =
        leftNanos > 0 && commander != null && !ended && data.covers(commander)
            ? commander.token()
            : null;
    for (Registration registration : registrations) {
      if (registration.update(nowNanos, token, data.guard()) && token != null) {
        inputs.accept((core, now) -> core.topology().handleTokenSpent(now, token));
      }
    }
    if (ending != 0
        && registrations.stream().allMatch(each -> each.slot.isEmpty())
        && endingTerm.compareAndSet(ending, 0)) {
      inputs.accept((core, now) ->
          core.atomics()
              .afterPlainWrites(now, at -> core.locks().jobData(at).handleJobsEnded(at, ending)));
    }
    for (Duty duty : duties) {
      long left = duty.update(nowNanos);
      leftNanos = left > 0 && (leftNanos == 0 || left < leftNanos) ? left : leftNanos;
    }
    report(nowNanos);
    return leftNanos;
  }

  private void report(long nowNanos) {
    Map<TaskReports.Key, String> problems = new HashMap<>();
    Set<String> jobs = new TreeSet<>();
    // Before the jobs are read, so that a list without this mark is complete.
    Set<String> movable = new TreeSet<>(starting ? Set.of(JobView.STARTING) : Set.of());
    boolean cannotRun = paused;
    for (Registration registration : registrations) {
      if (!registration.closed) {
        (registration.movable ? movable : jobs).add(registration.name);
        cannotRun |= registration.slot.cannotRun(nowNanos);
      }
    }
    slots().forEach(slot -> slot.addProblems(nowNanos, problems));
    timed = slots().anyMatch(slot -> slot.isTimed(nowNanos));
    reports.update(
        new TaskReports.State(List.copyOf(jobs), List.copyOf(movable), cannotRun, problems));
  }

  /** Closes the commander's tasks that are no named jobs, and returns them. They may still run. */
  List<TaskSlot> closeUnnamed() {
    List<Registration> unnamed = registrations.stream().filter(each -> !each.movable).toList();
    unnamed.forEach(Registration::close);
    return unnamed.stream().map(each -> each.slot).toList();
  }

  /** Ends all tasks, and starts no more. */
  public void end() {
    ended = true;
    update();
  }

  /** Returns whether a task runs on another thread than this one. */
  public boolean runsElsewhere() {
    return slots().anyMatch(TaskSlot::runsElsewhere);
  }

  private Stream<TaskSlot> slots() {
    return Stream.concat(registrations.stream().map(each -> each.slot), slotsOfDuties());
  }

  /** This thread makes the node leave, which ends the tasks of shards first. */
  void handleLeaving() {
    slotsOfDuties().forEach(TaskSlot::excuseIfLeaving);
  }

  private Stream<TaskSlot> slotsOfDuties() {
    return duties.stream().flatMap(duty -> duty.slots().stream());
  }

  private long leftNanos(Token token) {
    long nowNanos = nanoClock.getAsLong();
    TopologySnapshot latest = topology.get();
    Commander commander = latest.commander(nowNanos);
    return commander != null && commander.token().equals(token)
        ? latest.commandLeftNanos(nowNanos)
        : 0;
  }

  private final class Registration implements Subscription {
    /** By default the top-level class of the task. The names of lambdas differ between runs. */
    private final String name;

    private final boolean movable;
    private final TaskSlot slot;
    private volatile boolean closed;

    Registration(@Nullable String job, CommanderTask task) {
      movable = job != null;
      name = job != null ? job : task.getClass().getName().split("\\$", 2)[0];
      slot =
          new TaskSlot(
              CommanderTasks.this,
              name,
              movable ? "the job " + name : "a commander's task",
              true,
              task,
              token -> leftNanos(token));
    }

    /** Returns whether the task needs another token. */
    synchronized boolean update(long nowNanos, @Nullable Token token, @Nullable Guard guard) {
      slot.update(nowNanos, closed ? null : token, guard);
      if (closed && slot.isEmpty()) {
        registrations.remove(this);
      }
      return !closed && token != null && slot.takeUnusable(nowNanos, token, false);
    }

    @Override
    public void close() {
      closed = true;
      changed.run();
    }
  }
}
