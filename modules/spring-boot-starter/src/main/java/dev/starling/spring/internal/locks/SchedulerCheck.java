package dev.starling.spring.internal.locks;

import dev.starling.spring.internal.support.BeanMethod;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Warns if scheduled methods that wait for a lock during an election can take all threads of the
 * scheduler, so that unrelated methods wait, too.
 */
public record SchedulerCheck(ConfigurableListableBeanFactory beans)
    implements SmartInitializingSingleton {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");
  static final String SHEDLOCK = "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";
  private static final String SWARM_LOCK = "dev.starling.spring.SwarmLock";

  @Override
  public void afterSingletonsInstantiated() {
    warning().ifPresent(text -> LOG.log(Level.WARNING, text));
  }

  Optional<String> warning() {
    Set<List<Object>> seen = new HashSet<>();
    List<Method> methods = new ArrayList<>();
    for (var annotation : List.of(Scheduled.class, Schedules.class)) {
      BeanMethod.forEachDeclared(
          beans,
          annotation,
          (type, method) -> {
            if (seen.add(List.of(type, method))) {
              methods.add(method);
            }
          });
    }
    if (methods.stream().noneMatch(this::waitsForLock)) {
      return Optional.empty();
    }
    TaskScheduler scheduler =
        beans.containsBean("taskScheduler")
                && beans.getBean("taskScheduler") instanceof TaskScheduler named
            ? named
            : beans.getBeanProvider(TaskScheduler.class).getIfUnique();
    // With virtual threads, only the methods with a fixed delay share a thread.
    boolean onlyDelays = scheduler instanceof SimpleAsyncTaskScheduler;
    int threads =
        scheduler instanceof ThreadPoolTaskScheduler pool
            ? pool.getScheduledThreadPoolExecutor().getCorePoolSize()
            : scheduler == null || onlyDelays ? 1 : Integer.MAX_VALUE;
    methods.removeIf(method -> !usesPool(method, onlyDelays));
    long waiting = methods.stream().filter(this::waitsForLock).count();
    if (waiting < threads || waiting == methods.size()) {
      return Optional.empty();
    }
    return Optional.of(
        "during an election, scheduled methods that wait for a lock can block all threads of the scheduler for seconds, and so the other scheduled methods; "
            + (onlyDelays
                ? "with spring.threads.virtual.enabled, give them a fixedRate or a cron instead of a fixedDelay"
                : "set spring.task.scheduling.pool.size, or the size of your own scheduler, to at least "
                    + (waiting + 1)));
  }

  private boolean waitsForLock(Method method) {
    MergedAnnotations all =
        MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
    return !all.isPresent(Async.class)
        && (all.isPresent(SWARM_LOCK)
            || (all.isPresent(SHEDLOCK) && beans.containsBean("swarmLockProvider")));
  }

  private static boolean usesPool(Method method, boolean onlyDelays) {
    return AnnotatedElementUtils.findMergedRepeatableAnnotations(
            method, Scheduled.class, Schedules.class)
        .stream()
        .anyMatch(each ->
            each.scheduler().isEmpty()
                && (!onlyDelays || each.fixedDelay() >= 0 || !each.fixedDelayString().isEmpty()));
  }
}
