package dev.starling.spring.internal.jobs;

import dev.starling.core.api.Commander;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Role;
import dev.starling.core.api.Token;
import dev.starling.spring.CommanderGate;
import dev.starling.spring.CommanderOnly;
import dev.starling.spring.internal.jobs.CommanderOnlyPostProcessor.Call;
import dev.starling.spring.internal.support.BeanMethod;
import dev.starling.spring.internal.support.StartingThread;
import dev.starling.swarm.CommanderTerm;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.host.JobBoard;
import dev.starling.swarm.internal.host.JobView;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.config.TaskSchedulerRouter;

/**
 * Runs the {@link CommanderOnly} methods of an application that has a node: here while this
 * instance commands, and through its {@link Deputy} while the commander lacks them.
 */
public final class CommanderJobs
    implements CommanderOnlyPostProcessor.Guard, Deputy.Host, DisposableBean {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");

  /** The terms of the jobs of one instance begin a moment apart. */
  private static final Duration OPENING = Duration.ofSeconds(2);

  private final Swarm swarm;
  private final JobBoard board;
  private final ConfigurableApplicationContext context;

  /** Whether the node belongs to a parent context, which has completed its list of jobs. */
  private final boolean isChild;

  private final boolean hasDeputies;

  /** Null if the application has said whether it wants deputies. */
  private final @Nullable TwinJobs twins;

  private final JobNames names;
  private final TaskSchedulerRouter schedulers = new TaskSchedulerRouter();
  private final Map<String, Job> jobs = new ConcurrentHashMap<>();
  private final Set<String> warned = ConcurrentHashMap.newKeySet();
  private final StartupCalls startup = new StartupCalls();
  private final Object pauseLock = new Object();
  private volatile @Nullable Deputy deputy;
  private volatile JobView view = JobView.NONE;
  private volatile boolean started;
  private volatile boolean stopping;

  public CommanderJobs(
      Swarm swarm, ConfigurableApplicationContext context, @Nullable Boolean deputies) {
    if (swarm.topology() == null) {
      throw new IllegalStateException(
          "the bean Swarm is a mock, on which no job or listener can run; set starling.enabled=false in this test");
    }
    this.swarm = swarm;
    this.board = HostedNode.of(swarm).jobs();
    this.context = context;
    this.isChild = context.getBeanNamesForType(Swarm.class, true, false).length == 0;
    this.hasDeputies = deputies == null || deputies;
    this.twins = deputies == null ? new TwinJobs(swarm, jobs.values()) : null;
    this.names = new JobNames(context);
    schedulers.setBeanFactory(context.getBeanFactory());
  }

  @Override
  public void call(Call call) throws Exception {
    Job job = job(names.of(call.type(), call.method()));
    ScheduledMethod scheduled = call.scheduled();
    if (scheduled != null) {
      job.schedules
          .computeIfAbsent(scheduled.name, any -> schedule(job, scheduled))
          .call(call.work(), scheduled.timing(names::resolve));
      forgetIfOthersRun(job);
    } else if (call.isOfStart()) {
      if ((startup.holdsBack() || !job.gate.call(call.work())) && !stopping) {
        startup.keep(job, call.work(), call.isOrdered());
        forgetIfOthersRun(job);
      }
    } else if (!job.gate.call(call.work())) {
      handleRefused(job, call);
    }
  }

  /** A call of the start waits for the election. Other callers expect it to run now or never. */
  private void handleRefused(Job job, Call call) throws Exception {
    if (ThreadTerm.isInTerm()) {
      job.gate.awaitOpen(runsElsewhere(job) ? Duration.ZERO : OPENING);
      if (!job.gate.call(call.work()) && CommanderGate.term().isCurrent()) {
        warnOnce(
            job,
            "another job has called it, and it does not run on this instance. Give both the same"
                + " name in @CommanderOnly");
      }
    } else if (!runsElsewhere(job) && StartingThread.isCurrent()) {
      if (!startup.keep(job, call.work(), false)) {
        warnOnce(
            job, "too many calls of the start wait for the election. Let one job make them all");
      }
      forgetIfOthersRun(job);
    }
  }

  private void warnOnce(Job job, String why) {
    if (warned.add(job.name)) {
      LOG.log(Level.WARNING, "a call of the job {0} is skipped: {1}", job.name, why);
    }
  }

  /** A job that no bean definition has shown at the start runs on the commander only. */
  private Job job(String name) {
    Job job = jobs.get(name);
    if (job != null) {
      return job;
    }
    boolean isLate;
    synchronized (this) {
      isLate = started && !jobs.containsKey(name);
      job = jobs.computeIfAbsent(name, this::create);
      if (isLate) {
        announce(job);
        Deputy own = deputy;
        if (own != null) {
          own.add(List.of(job));
        }
      }
    }
    if (isLate && swarm.topology().role() == Role.COMMANDER) {
      job.gate.awaitOpen(OPENING);
    }
    return job;
  }

  private Job create(String name) {
    return new Job(name, started || isChild);
  }

  private void declare(Class<?> type, Method method) {
    Job job = jobs.computeIfAbsent(names.of(type, method), this::create);
    if (AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)
        || AnnotatedElementUtils.hasAnnotation(method, Schedules.class)) {
      job.declaredSchedules.incrementAndGet();
    }
  }

  /** Returns the names of the locks that claim a cron time. */
  private List<String> claims(Job job, ScheduledMethod method) {
    // Other instances may have the job in another bean or method.
    boolean isOnly = job.declaredSchedules.get() == 1;
    String own = Job.lockName("cron:", isOnly ? job.name : job.name + "@" + method.name);
    String ofMethod = Job.lockName("cron:", method.name);
    return hasDeputies || own.equals(ofMethod) ? List.of(own) : List.of(own, ofMethod);
  }

  private ScheduledJob schedule(Job job, ScheduledMethod method) {
    return new ScheduledJob(
        () -> claims(job, method), method.timing(names::resolve), swarm, job.gate, () -> stopping);
  }

  private boolean runsElsewhere(Job job) {
    JobView now = view;
    Token command = now.command();
    boolean isOther = command != null && !command.node().equals(swarm.self().name());
    return job.hasOtherDeputy || (isOther && (!hasDeputies || now.has(job.name)));
  }

  @Override
  public void forgetIfOthersRun(Job job) {
    if (runsElsewhere(job)) {
      startup.forget(job);
      job.schedules.values().stream().filter(each -> !each.hasCron()).forEach(ScheduledJob::forget);
    }
  }

  /** Announces the jobs, and begins to follow the command. Called once. */
  public synchronized void start() {
    BeanMethod.forEachDeclared(context.getBeanFactory(), CommanderOnly.class, this::declare);
    started = true;
    jobs.values().forEach(this::announce);
    swarm.topology().watchCommander(this::handleCommander);
    board.setStarting(false);
    board.watchJobs(this::handleView);
    if (hasDeputies) {
      Deputy own = new Deputy(swarm, board, this, jobs.keySet());
      deputy = own;
      own.add(jobs.values());
    }
  }

  private void announce(Job job) {
    board.whileCommander(
        job.name,
        term -> {
          try {
            awaitDeputy(job, term);
          } finally {
            board.reportLacked(job.name, null);
          }
          open(job, term);
        });
  }

  private void open(Job job, CommanderTerm term) throws InterruptedException {
    job.gate.open(term);
    catchUp(job);
  }

  /** Returns when no deputy runs the job, and this node has the data that the last one wrote. */
  private void awaitDeputy(Job job, CommanderTerm term) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (term.isCurrent()) {
      try {
        if (job.wasLacked || isTaken(job.lock())) {
          swarm.lock(job.lock()).acquire(Duration.ofMinutes(1)).close();
        }
        return;
      } catch (RuntimeException e) {
        if (!(NestedExceptionUtils.getMostSpecificCause(e) instanceof LockException)) {
          throw e;
        }
        if (System.nanoTime() - startNanos >= Deputy.LACKED_NANOS) {
          board.reportLacked(
              job.name,
              "the job %s waits for the lock of its deputy: %s"
                  .formatted(job.name, NestedExceptionUtils.getMostSpecificCause(e).getMessage()));
        }
        job.wasLacked = false; // The list is enough for safety, and needs neither room nor a right.
        term.sleep(Duration.ofMillis(200));
      }
    }
  }

  private boolean isTaken(String lock) {
    return swarm.locks().toCompletableFuture().join().stream()
        .anyMatch(each -> each.name().equals(lock));
  }

  /** Runs on the event loop of the node. */
  private void handleView(JobView next) {
    jobs.values().forEach(job -> job.wasLacked |= next.lacks(job.name));
    view = next;
    wakeDeputy();
  }

  private void wakeDeputy() {
    Deputy own = deputy;
    if (own != null) {
      own.wake();
    }
  }

  @Override
  public void handleRunning(List<String> running) {
    if (twins != null) {
      twins.check(running.stream().filter(names::isDerived).toList(), view);
    }
  }

  @Override
  public JobView view() {
    return view;
  }

  @Override
  public boolean isStopping() {
    return stopping;
  }

  @Override
  public void catchUp(Job job) {
    forgetIfOthersRun(job);
    if (stopping || !job.gate.isOpen()) {
      return;
    }
    startup.advance();
    for (ScheduledJob each : job.schedules.values()) {
      if (each.isWaiting()) {
        var unused = schedulers.schedule(each, Instant.now());
      }
    }
  }

  private void handleCommander(Optional<Commander> commander) {
    if (commander.isEmpty()) {
      return;
    }
    // A deputy's term outlasts an election, in which it could not claim cron times.
    jobs.values().forEach(this::catchUp);
  }

  /** Waits until this instance commands and all jobs have a term, or the time has passed. */
  public void awaitOpen(Duration timeout) {
    long endNanos = System.nanoTime() + timeout.toNanos();
    while (swarm.topology().role() != Role.COMMANDER && endNanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(1_000_000);
    }
    jobs.values()
        .forEach(job -> job.gate.awaitOpen(Duration.ofNanos(endNanos - System.nanoTime())));
  }

  /**
   * Starts no further scheduled run, and offers the command to the others once the running ones
   * have finished. Otherwise nobody would run a job while this application shuts down or is paused.
   */
  public void stop() {
    if (!stopping) {
      stopping = true;
      List<Job> all = List.copyOf(jobs.values());
      AtomicInteger busy = new AtomicInteger(all.size() + 1);
      Runnable idle =
          () -> {
            wakeDeputy();
            if (busy.decrementAndGet() == 0) {
              announcePause();
            }
          };
      all.forEach(job -> job.gate.whenIdle(idle));
      idle.run();
    }
  }

  /** Takes back {@link #stop}. */
  public void resume() {
    if (stopping) {
      stopping = false;
      announcePause();
      wakeDeputy();
    }
  }

  /** Has its own lock, because it is also called under that of a gate. */
  private void announcePause() {
    synchronized (pauseLock) {
      board.setPaused(stopping);
    }
  }

  @Override
  public void destroy() {
    Deputy own = deputy;
    if (own != null) {
      own.close();
    }
    schedulers.destroy();
    startup.warnOfWaiting();
  }
}
