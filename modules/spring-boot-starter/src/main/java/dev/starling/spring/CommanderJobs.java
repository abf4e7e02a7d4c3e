package dev.starling.spring;

import dev.starling.core.api.Commander;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Role;
import dev.starling.spring.CommanderOnlyPostProcessor.ScheduledMethod;
import dev.starling.swarm.CommanderTerm;
import dev.starling.swarm.Swarm;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.config.TaskSchedulerRouter;
import org.springframework.util.ReflectionUtils;

/** Runs the {@link CommanderOnly} methods of an application that has a node. */
final class CommanderJobs implements CommanderOnlyPostProcessor.Guard, DisposableBean {
  private static final int MAX_NAME_CHARS = 80;

  private final Swarm swarm;
  private final CommanderGate gate;
  private final EmbeddedValueResolver placeholders;
  private final TaskSchedulerRouter schedulers = new TaskSchedulerRouter();
  private final Map<String, Entry> entries = new ConcurrentHashMap<>();
  private volatile boolean stopping;

  /** Whether the last commander is of a release that does not claim its runs with locks. */
  private volatile boolean commanderLacksLocks;

  /** A job, and the qualifier of the scheduler that runs it. */
  private record Entry(String scheduler, ScheduledJob job) implements SchedulingAwareRunnable {
    @Override
    public String getQualifier() {
      return scheduler;
    }

    @Override
    public void run() {
      try {
        job.catchUp();
      } catch (Exception e) {
        ReflectionUtils.rethrowRuntimeException(e);
      }
    }
  }

  CommanderJobs(Swarm swarm, CommanderGate gate, ConfigurableBeanFactory beans) {
    this.swarm = swarm;
    this.gate = gate;
    this.placeholders = new EmbeddedValueResolver(beans);
    schedulers.setBeanFactory(beans);
  }

  @Override
  public void call(@Nullable ScheduledMethod method, Callable<@Nullable Object> work)
      throws Exception {
    if (method == null) {
      gate.call(work);
      return;
    }
    ScheduledJob job = entries.computeIfAbsent(method.name(), any -> entry(method)).job;
    job.call(work);
    forgetIfOthersRun(job);
  }

  private Entry entry(ScheduledMethod method) {
    CronTimes cron = CronTimes.of(method.schedules(), this::resolve);
    return new Entry(
        resolve(method.schedules().iterator().next().scheduler()),
        new ScheduledJob(lockName(method.name()), cron, swarm, gate, () -> stopping));
  }

  private String resolve(String text) {
    return Objects.requireNonNullElse(placeholders.resolveStringValue(text), "");
  }

  private static String lockName(String job) {
    String plain = job.replaceAll("[^!-~]", "_");
    String end = plain.substring(Math.max(0, plain.length() - MAX_NAME_CHARS));
    return "cron:" + (end.equals(job) ? job : end + "#" + Integer.toHexString(job.hashCode()));
  }

  private void forgetIfOthersRun(ScheduledJob job) {
    if (job.hasCron() ? commanderLacksLocks : isOther(swarm.topology().commander())) {
      job.forget();
    }
  }

  private boolean isOther(Optional<Commander> commander) {
    return commander.filter(each -> !each.node().equals(swarm.self().name())).isPresent();
  }

  /** Begins to follow the command. Called once. */
  void start() {
    swarm.topology().whileCommander(this::beginTerm);
    swarm.topology().watchCommander(this::handleCommander);
  }

  private void beginTerm(CommanderTerm term) {
    gate.open(term);
    for (Entry entry : entries.values()) {
      if (entry.job.isWaiting() && !stopping) {
        var unused = schedulers.schedule(entry, Instant.now());
      }
    }
  }

  private void handleCommander(Optional<Commander> commander) {
    if (commander.isEmpty()) {
      return;
    }
    entries.values().forEach(entry -> forgetIfOthersRun(entry.job));
    var unused =
        swarm
            .locks()
            .whenComplete(
                (locks, failure) -> {
                  commanderLacksLocks =
                      failure != null
                          && NestedExceptionUtils.getMostSpecificCause(failure)
                              instanceof LockException refused
                          && refused.reason() == LockException.Reason.UNSUPPORTED;
                  entries.values().forEach(entry -> forgetIfOthersRun(entry.job));
                });
  }

  /**
   * Starts no further scheduled run, and offers the command to the others once the running ones
   * have finished. Otherwise nobody would run a job while this application shuts down.
   */
  void stop() {
    if (!stopping) {
      stopping = true;
      gate.whenIdle(() -> requestRole(Role.WINGMATE));
    }
  }

  /** Takes back {@link #stop}. */
  void resume() {
    if (stopping) {
      stopping = false;
      requestRole(Role.AUTO);
    }
  }

  /** The request fails if no other node could command, which is no error here. */
  private void requestRole(Role role) {
    Role now = swarm.topology().role();
    if (stopping == (role == Role.WINGMATE) && (now == Role.COMMANDER || now == Role.WINGMATE)) {
      var unused = swarm.topology().requestRole(role);
    }
  }

  @Override
  public void destroy() {
    schedulers.destroy();
  }
}
