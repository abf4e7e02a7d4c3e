package dev.starling.spring.internal.node;

import dev.starling.spring.SwarmBuilderCustomizer;
import dev.starling.spring.internal.caches.CachePostProcessor;
import dev.starling.spring.internal.jobs.CommanderJobs;
import dev.starling.spring.internal.locks.SwarmLockPostProcessor;
import dev.starling.spring.internal.support.Proxies;
import dev.starling.swarm.Swarm;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.Lifecycle;
import org.springframework.context.Phased;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ClassUtils;

/**
 * Finds out which beans need the node while the application stops, and which the node needs.
 *
 * <p>Spring waits for lifecycle beans, for destroy methods, and for the tasks of some executors.
 * Those that can reach the swarm, a lock or a cache need the node.
 */
final class ShutdownOrder {
  private static final List<String> ADAPTERS =
      List.of(
          "org.springframework.integration.support.locks.LockRegistry",
          "net.javacrumbs.shedlock.core.LockProvider");

  /** Spring's executors have no getters for these. */
  private static final List<String> WAITS =
      List.of("awaitTerminationMillis", "taskTerminationTimeout");

  private final ConfigurableListableBeanFactory beans;

  /** The latest first, as Spring destroys them. */
  private final Map<String, Object> singletons = new LinkedHashMap<>();

  /** Reads the beans that exist now. */
  ShutdownOrder(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
    String[] names = beans.getSingletonNames();
    for (int i = names.length - 1; i >= 0; i--) {
      Object bean = beans.getSingleton(names[i]);
      if (bean != null) {
        singletons.put(names[i], bean);
      }
    }
  }

  /** Returns the beans to destroy before a node leaves that has stayed, in Spring's own order. */
  List<String> early() {
    Set<String> parts = named(ShutdownOrder::isPartOfNode);
    return singletons.keySet().stream()
        .filter(name -> hasDestroyMethod(name) && !isNeededBy(parts, name))
        .toList();
  }

  /** Returns whether Spring has yet to wait for work that may use the node. */
  boolean needsNode() {
    Set<String> users = usersOf(named(bean -> bean instanceof Swarm || isAdapter(bean)));
    users.addAll(named(SwarmLockPostProcessor::isLocked));
    users.addAll(evicting());
    users.removeAll(named(ShutdownOrder::isPartOfNode));
    return !named(ShutdownOrder::awaitsTasks).isEmpty()
        || !closedExecutors().isEmpty()
        || withDependents(users).stream().anyMatch(this::hasLastWork);
  }

  /** Returns the running lifecycle beans that the node may need, as for a lease store. */
  List<String> supports() {
    Set<String> parts = named(ShutdownOrder::isPartOfNode);
    return named(ShutdownOrder::isRunning).stream()
        .filter(name -> isNeededBy(parts, name))
        .toList();
  }

  /** Returns the beans whose tasks or last work may still evict, after some are destroyed. */
  Set<String> mayStillEvict(List<String> destroyed) {
    Set<String> remaining = withDependents(evicting());
    remaining.removeAll(withDependents(Set.copyOf(destroyed)));
    remaining.removeIf(name -> !hasLastWork(name));
    remaining.addAll(named(ShutdownOrder::isBusy));
    return remaining;
  }

  private Set<String> evicting() {
    Set<String> evicting = usersOf(named(CachePostProcessor::isSharedCache));
    evicting.addAll(named(CachePostProcessor::isWatched));
    return evicting;
  }

  /** The node needs no executor: it runs rejected tasks itself. */
  private boolean isNeededBy(Set<String> parts, String name) {
    return !(singletons.get(name) instanceof Executor)
        && !Collections.disjoint(withDependents(Set.of(name)), parts);
  }

  private boolean hasLastWork(String name) {
    return hasDestroyMethod(name) || isRunning(singletons.get(name));
  }

  private static boolean isRunning(@Nullable Object bean) {
    return bean instanceof Lifecycle lifecycle && lifecycle.isRunning() && !stopsWithNode(bean);
  }

  /** The starter's beans in these phases have stopped by the time the node could leave. */
  private static boolean stopsWithNode(Object bean) {
    return bean instanceof Phased phased
        && phased.getPhase() >= SwarmLifecycle.PHASE
        && bean.getClass().getName().startsWith("dev.starling.spring.");
  }

  private static boolean isPartOfNode(Object bean) {
    return bean instanceof Swarm
        || bean instanceof SwarmBuilderCustomizer
        || bean instanceof SoloNode
        || bean instanceof CommanderJobs
        || bean instanceof CachePostProcessor;
  }

  private Set<String> named(Predicate<Object> test) {
    return singletons.entrySet().stream()
        .filter(each -> test.test(each.getValue()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private Set<String> usersOf(Set<String> names) {
    Set<String> users = new HashSet<>();
    names.forEach(name -> users.addAll(List.of(beans.getDependentBeans(name))));
    return users;
  }

  /** Returns all that Spring destroys when it destroys these beans. */
  private Set<String> withDependents(Set<String> names) {
    Set<String> all = new HashSet<>();
    Set<String> next = names;
    while (all.addAll(next)) {
      next = usersOf(next);
    }
    return all;
  }

  private boolean hasDestroyMethod(String name) {
    Object bean = singletons.get(name);
    return bean instanceof DisposableBean
        || bean instanceof AutoCloseable
        || !destroyMethods(name).isEmpty();
  }

  private Set<String> destroyMethods(String name) {
    Set<String> methods = new HashSet<>();
    Object bean = singletons.get(name);
    if (bean != null
        && beans.containsBeanDefinition(name)
        && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition) {
      methods.addAll(definition.getExternallyManagedDestroyMethods());
      String declared = definition.getDestroyMethodName();
      if (RootBeanDefinition.INFER_METHOD.equals(declared)) {
        Stream.of("shutdown", "close")
            .filter(method -> ClassUtils.hasMethod(bean.getClass(), method, new Class<?>[0]))
            .findFirst()
            .ifPresent(methods::add);
      } else if (declared != null && !declared.isEmpty()) {
        methods.add(declared);
      }
    }
    return methods;
  }

  /** Unlike {@code shutdown}, the JDK's {@code close} waits for the tasks. */
  private List<String> closedExecutors() {
    return named(ExecutorService.class::isInstance).stream()
        .filter(name -> destroyMethods(name).contains("close"))
        .toList();
  }

  private static boolean isAdapter(Object bean) {
    return ADAPTERS.stream().anyMatch(type -> Proxies.isA(bean.getClass(), type));
  }

  private static boolean awaitsTasks(Object bean) {
    if (!(bean instanceof ExecutorConfigurationSupport
        || bean instanceof SimpleAsyncTaskExecutor)) {
      return false;
    }
    DirectFieldAccessor fields = new DirectFieldAccessor(bean);
    return AopUtils.isAopProxy(bean)
        || WAITS.stream()
            .filter(fields::isReadableProperty)
            .noneMatch(field -> Objects.equals(fields.getPropertyValue(field), 0L));
  }

  private static boolean isBusy(Object bean) {
    return (bean instanceof ThreadPoolTaskExecutor executor && executor.getActiveCount() > 0)
        || (bean instanceof ThreadPoolTaskScheduler scheduler && scheduler.getActiveCount() > 0)
        || (bean instanceof ThreadPoolExecutor pool && pool.getActiveCount() > 0)
        || (bean instanceof ForkJoinPool forks && !forks.isQuiescent());
  }
}
