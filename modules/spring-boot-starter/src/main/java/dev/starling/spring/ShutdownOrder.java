package dev.starling.spring;

import dev.starling.swarm.Swarm;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ClassUtils;

/**
 * Decides which beans Spring destroys before the node leaves.
 *
 * <p>Spring waits for work while it destroys beans: for the tasks of executors, and for destroy
 * methods. Those that can reach a lock or a cache need the node. But a bean that injects the {@link
 * Swarm} may have given it tasks and handlers, which run until the node leaves. So that bean, and
 * what it uses, is destroyed afterwards, unless the application asks otherwise.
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

  private final Set<String> early = new LinkedHashSet<>();
  private final boolean evictsLate;

  /**
   * Reads the beans that exist now.
   *
   * @param outlivesAll whether the node stays for all beans but those that it needs itself
   */
  ShutdownOrder(ConfigurableListableBeanFactory beans, boolean outlivesAll) {
    this.beans = beans;
    String[] names = beans.getSingletonNames();
    for (int i = names.length - 1; i >= 0; i--) {
      Object bean = beans.getSingleton(names[i]);
      if (bean != null) {
        singletons.put(names[i], bean);
      }
    }
    Set<String> late = named(Swarm.class::isInstance);
    Set<String> users = usersOf(late);
    users.removeAll(named(MethodLifecycle.class::isInstance)); // They have stopped by then.
    Set<String> evicting = usersOf(named(CachePostProcessor::isSharedCache));
    evicting.addAll(named(CachePostProcessor::isWatched));
    Set<String> working = usersOf(named(ShutdownOrder::isAdapter));
    working.addAll(named(SwarmLockPostProcessor::isLocked));
    working.addAll(evicting);
    if (outlivesAll) {
      working.addAll(singletons.keySet());
    } else {
      late.addAll(users);
    }

    early.addAll(named(ShutdownOrder::awaitsTasks));
    early.addAll(closedExecutors());
    Set<String> callers = withDependents(working);
    for (String name : singletons.keySet()) {
      if (callers.contains(name)
          && hasDestroyMethod(name)
          && Collections.disjoint(withDependents(Set.of(name)), late)) {
        early.add(name);
      }
    }
    Set<String> remaining = withDependents(evicting);
    remaining.removeAll(withDependents(early));
    evictsLate = remaining.stream().anyMatch(this::hasDestroyMethod);
  }

  /** Returns the beans to destroy before the node leaves, in this order. */
  Set<String> early() {
    return early;
  }

  /** Returns whether one of the {@linkplain #early early} beans could call a locked method. */
  boolean mayLock() {
    return !early.isEmpty() && !named(SwarmLockPostProcessor::isLocked).isEmpty();
  }

  /** Returns whether a destroy method or a task may evict although the early beans are gone. */
  boolean mayStillEvict() {
    return evictsLate || !named(ShutdownOrder::isBusy).isEmpty();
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
        || (bean instanceof ThreadPoolExecutor pool && pool.getActiveCount() > 0);
  }
}
