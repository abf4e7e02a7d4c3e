package dev.starling.spring.internal.locks;

import dev.starling.erldist.input.TypedValues;
import dev.starling.spring.CommanderOnly;
import dev.starling.spring.SwarmLock;
import dev.starling.spring.internal.support.Proxies;
import dev.starling.spring.internal.support.SelfCalls;
import dev.starling.spring.internal.support.ThisFlow;
import dev.starling.swarm.Swarm;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodClassKey;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Wraps beans that have {@link SwarmLock} methods, and refuses those that it cannot guard. */
public final class SwarmLockPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor {
  private static final long serialVersionUID = 1L;
  private static final Duration LONGEST_WAIT = Duration.ofDays(366);

  /** Results whose work is done later, or by another thread. */
  private static final List<Class<?>> LATER =
      List.of(
          Future.class,
          CompletionStage.class,
          Flow.Publisher.class,
          Callable.class,
          BaseStream.class);

  /** The same in Spring MVC, which may be absent. */
  private static final List<String> LATER_IN_MVC =
      List.of(
          "DeferredResult",
          "WebAsyncTask",
          "StreamingResponseBody",
          "ResponseBodyEmitter",
          "SseEmitter");

  private interface Locking extends MethodInterceptor {}

  private final transient ConfigurableBeanFactory beans;
  private final transient Map<MethodClassKey, LockedMethod> methods = new ConcurrentHashMap<>();
  private final transient Set<Class<?>> checked = ConcurrentHashMap.newKeySet();

  /**
   * Creates the processor.
   *
   * @param swarm is used at the first call: other processors must be able to process it
   */
  public SwarmLockPostProcessor(ConfigurableBeanFactory beans, Supplier<Swarm> swarm) {
    this.beans = beans;
    Locking interceptor =
        invocation -> {
          Class<?> type = AopUtils.getTargetClass(Objects.requireNonNull(invocation.getThis()));
          return locked(type, invocation.getMethod()).call(swarm.get(), invocation);
        };
    this.advisor =
        new DefaultPointcutAdvisor(
            new AnnotationMatchingPointcut(null, SwarmLock.class, true), interceptor);
    // Around transactions and caches, but inside of @CommanderOnly and @Async, which follow.
    setBeforeExistingAdvisors(true);
    setOrder(LOWEST_PRECEDENCE - 2);
    setProxyTargetClass(true);
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String beanName) {
    Class<?> type = ClassUtils.getUserClass(bean);
    if (isEligible(type) && !checked.contains(type)) {
      check(type);
      checked.add(type);
    }
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    Object wrapped = super.postProcessAfterInitialization(bean, beanName);
    if (advisor != null && wrapped instanceof Advised proxy && proxy.indexOf(advisor) >= 0) {
      SecurityOrder.apply(proxy, advisor, beanName);
    }
    return wrapped;
  }

  /** Returns whether a bean has locked methods. */
  public static boolean isLocked(Object bean) {
    return Proxies.hasAdvice(bean, Locking.class);
  }

  private void check(Class<?> type) {
    Map<Method, String> keys = new HashMap<>();
    for (Method method :
        ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
      SwarmLock settings = AnnotatedElementUtils.findMergedAnnotation(method, SwarmLock.class);
      if (settings != null) {
        String fault = Proxies.whyNotIntercepted(type, method);
        if (fault != null) {
          throw refusal(type, method, fault + ", so it would run without the lock");
        }
        if (runsOnEachInstance(method)) {
          throw refusal(
              type,
              method,
              "also @Scheduled, so each instance would run it in turn; to run it once, use"
                  + " @CommanderOnly in place of the lock, or beside it. If each instance must run"
                  + " it, move @Scheduled to a method of another bean that calls this one");
        }
        var unused = locked(type, method);
        keys.put(method, settings.value());
      }
    }
    for (SelfCalls.Call call : SelfCalls.find(type, keys.keySet())) {
      // A caller with the same key may hold the lock already.
      if (keys.keySet().stream()
          .noneMatch(
              each -> call.isFrom(each) && Objects.equals(keys.get(each), keys.get(call.to())))) {
        throw calledOnThis(type, call.from(), call.to());
      }
    }
    for (ThisFlow.Found call : ThisFlow.find(type, keys.keySet())) {
      if (!holdsLock(type, call)) {
        throw calledOnThis(type, call.from(), call.to());
      }
    }
  }

  private static IllegalStateException calledOnThis(Class<?> type, String from, Method to) {
    return refusal(
        type,
        to,
        from
            + " calls it on this, which takes no lock; move it to another bean, or call it on"
            + " this bean as Spring injects it");
  }

  /** A lock only keeps runs from overlapping, and each instance has a scheduler of its own. */
  private boolean runsOnEachInstance(Method method) {
    MergedAnnotations all =
        MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
    return !all.isPresent(CommanderOnly.class)
        && !all.isPresent(SchedulerCheck.SHEDLOCK)
        && AnnotatedElementUtils.getMergedRepeatableAnnotations(
                method, Scheduled.class, Schedules.class)
            .stream()
            .anyMatch(
                each -> !Scheduled.CRON_DISABLED.equals(beans.resolveEmbeddedValue(each.cron())));
  }

  private boolean holdsLock(Class<?> type, ThisFlow.Found call) {
    Method caller = call.locked();
    return caller != null
        && locked(type, call.to()).key().isSameAs(locked(type, caller).key(), call);
  }

  private LockedMethod locked(Class<?> type, Method called) {
    return methods.computeIfAbsent(
        new MethodClassKey(called, type),
        any -> read(ClassUtils.getUserClass(type), AopUtils.getMostSpecificMethod(called, type)));
  }

  private LockedMethod read(Class<?> type, Method method) {
    SwarmLock settings =
        Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, SwarmLock.class));
    if (endsLater(type, method)) {
      throw refusal(
          type,
          method,
          "its result is produced after the lock is released; let it wait for its result, for"
              + " example with block(), join() or toList(), or let it return a future with @Async");
    } else if (isAsync(type, method) && followsAsync()) {
      throw refusal(
          type,
          method,
          "the caller's thread would take the lock; remove the order of @EnableAsync");
    }
    try {
      return new LockedMethod(
          ClassUtils.getShortName(type) + "." + method.getName(),
          new KeyExpression(resolve(settings.value()), method, beans),
          duration(resolve(settings.waitFor())));
    } catch (IllegalArgumentException e) {
      throw refusal(type, method, e.getMessage());
    }
  }

  private static boolean isAsync(Class<?> type, Method method) {
    return Stream.of(method, type)
        .anyMatch(each -> AnnotatedElementUtils.hasAnnotation(each, Async.class));
  }

  /** The advice of a later processor is around that of an earlier one. */
  private boolean followsAsync() {
    return beans instanceof AbstractBeanFactory factory
        && factory.getBeanPostProcessors().stream()
            .takeWhile(each -> !(each instanceof SwarmLockPostProcessor))
            .anyMatch(AsyncAnnotationBeanPostProcessor.class::isInstance);
  }

  private static boolean endsLater(Class<?> type, Method method) {
    Class<?> result = method.getReturnType();
    if (Future.class.isAssignableFrom(result)) {
      return !isAsync(type, method);
    }
    return LATER.stream().anyMatch(later -> later.isAssignableFrom(result))
        || LATER_IN_MVC.contains(result.getSimpleName())
        || KotlinDetector.isSuspendingFunction(method)
        || ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null;
  }

  private String resolve(String text) {
    String resolved = Objects.requireNonNullElse(beans.resolveEmbeddedValue(text), "");
    if (resolved.contains("${")) {
      throw new IllegalArgumentException("no property has a value for " + resolved);
    }
    return resolved;
  }

  private static Duration duration(String text) {
    return TypedValues.duration(text.matches("\\d+") ? text + "ms" : text)
        .filter(time -> !time.isNegative() && time.compareTo(LONGEST_WAIT) <= 0)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "waitFor is '%s'; accepted: 0s to 366d, such as 5s".formatted(text)));
  }

  private static IllegalStateException refusal(
      Class<?> type, Method method, @Nullable String fault) {
    return new IllegalStateException(
        "%s.%s has @SwarmLock, but %s".formatted(type.getName(), method.getName(), fault));
  }
}
