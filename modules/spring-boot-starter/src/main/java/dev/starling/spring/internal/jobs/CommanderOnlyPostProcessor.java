package dev.starling.spring.internal.jobs;

import dev.starling.spring.CommanderOnly;
import dev.starling.spring.internal.support.Proxies;
import dev.starling.swarm.internal.host.HostedNode;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.SpringProxy;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Wraps beans that have {@link CommanderOnly} methods, and refuses those that it cannot guard. */
public final class CommanderOnlyPostProcessor
    extends AbstractBeanFactoryAwareAdvisingPostProcessor {
  private static final long serialVersionUID = 1L;

  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  /** By the identity of the bean, since equal beans are still different jobs. */
  private final transient Map<Object, List<ScheduledMethod>> scheduled =
      Collections.synchronizedMap(new IdentityHashMap<>());

  private final transient Set<Class<?>> checked = ConcurrentHashMap.newKeySet();
  private transient @Nullable ConfigurableBeanFactory beans;

  /**
   * A call of a method.
   *
   * @param scheduled null unless a scheduler has called the method
   */
  public record Call(MethodInvocation invocation, @Nullable ScheduledMethod scheduled) {
    Class<?> type() {
      return ClassUtils.getUserClass(Objects.requireNonNull(invocation.getThis()));
    }

    Method method() {
      return AopUtils.getMostSpecificMethod(invocation.getMethod(), type());
    }

    public Callable<@Nullable Object> work() {
      return () -> proceed(invocation);
    }

    boolean isOfStart() {
      return StartupCalls.includes(invocation, method());
    }

    boolean isOrdered() {
      return StartupCalls.isOrdered(invocation.getThis(), method());
    }
  }

  /** Decides about the calls of {@link CommanderOnly} methods. */
  public interface Guard {
    /** Performs a call now, later or not at all. */
    void call(Call call) throws Exception;
  }

  /**
   * Creates the processor.
   *
   * @param guard is used at the first call: other processors must be able to process it
   */
  public CommanderOnlyPostProcessor(ObjectProvider<Guard> guard) {
    MethodInterceptor interceptor =
        invocation -> {
          guard.getObject().call(new Call(invocation, job(invocation)));
          return null;
        };
    this.advisor =
        new DefaultPointcutAdvisor(
            new AnnotationMatchingPointcut(null, CommanderOnly.class, true), interceptor);
    // Before transactions and other advice, which other instances do not need.
    setBeforeExistingAdvisors(true);
    // But inside of @Async, whose processor follows: the term belongs to the thread that works.
    setOrder(LOWEST_PRECEDENCE - 1);
    // Beans that are not public classes with interfaces must still have all their methods.
    setProxyTargetClass(true);
  }

  private @Nullable ScheduledMethod job(MethodInvocation invocation) {
    for (ScheduledMethod each : scheduled.getOrDefault(invocation.getThis(), List.of())) {
      // A scheduled method has no parameters, so its name identifies it.
      if (each.methodName.equals(invocation.getMethod().getName()) && isCalledByScheduler()) {
        return each;
      }
    }
    return null;
  }

  /** Spring does not tell a method who calls it. Other callers expect it to run now or never. */
  private static boolean isCalledByScheduler() {
    return STACK.walk(frames ->
        frames
            .<Class<?>>map(StackWalker.StackFrame::getDeclaringClass)
            .dropWhile(CommanderOnlyPostProcessor::isPartOfProxy)
            .findFirst()
            .filter(ScheduledMethodRunnable.class::equals)
            .isPresent());
  }

  private static boolean isPartOfProxy(Class<?> type) {
    return type == CommanderOnlyPostProcessor.class
        || SpringProxy.class.isAssignableFrom(type)
        || type.getName().startsWith("org.springframework.aop.");
  }

  private static @Nullable Object proceed(MethodInvocation invocation) throws Exception {
    try {
      return invocation.proceed();
    } catch (Exception | Error e) {
      throw e;
    } catch (Throwable t) {
      throw new IllegalStateException(t);
    }
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String beanName) {
    if (bean instanceof HostedNode node) {
      // The node may command long before all beans, and so all jobs, are known.
      node.jobs().setStarting(true);
    }
    Class<?> type = ClassUtils.getUserClass(bean);
    if (!isEligible(type)) {
      return bean;
    }
    List<ScheduledMethod> found = new ArrayList<>();
    Set<Method> jobs = new HashSet<>();
    for (Method method :
        ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
      if (AnnotationUtils.findAnnotation(method, CommanderOnly.class) != null) {
        String fault = fault(type, method);
        if (fault != null) {
          throw refusal(type, method, fault);
        }
        jobs.add(method);
        Set<Scheduled> schedules =
            AnnotatedElementUtils.getMergedRepeatableAnnotations(
                method, Scheduled.class, Schedules.class);
        if (!schedules.isEmpty()) {
          found.add(new ScheduledMethod(beanName, method.getName(), schedules, this::resolve));
        }
      }
    }
    checkCalls(type, jobs);
    if (!found.isEmpty()) {
      scheduled.put(bean, found); // A refresh may also initialize the same object again.
    }
    return bean;
  }

  private void checkCalls(Class<?> type, Set<Method> jobs) {
    if (!checked.contains(type)) {
      UnguardedCalls.findFirst(type, jobs)
          .ifPresent(call -> {
            throw refusal(
                type,
                call.to(),
                call.from()
                    + " calls it on this, so it would run on every instance; put @CommanderOnly"
                    + " on the caller, or move the job to another bean");
          });
      checked.add(type);
    }
  }

  private static IllegalStateException refusal(Class<?> type, Method method, String fault) {
    return new IllegalStateException(
        "%s.%s has @CommanderOnly, but %s".formatted(type.getName(), method.getName(), fault));
  }

  @Override
  public void setBeanFactory(BeanFactory factory) {
    super.setBeanFactory(factory);
    beans = factory instanceof ConfigurableBeanFactory configurable ? configurable : null;
  }

  private String resolve(String text) {
    try {
      return beans == null
          ? text
          : Objects.requireNonNullElse(beans.resolveEmbeddedValue(text), "");
    } catch (IllegalArgumentException e) {
      return text; // Spring reports that placeholder itself, if the application schedules at all.
    }
  }

  /** Returns why a proxy cannot keep other instances from running a method; null if it can. */
  private static @Nullable String fault(Class<?> type, Method method) {
    if (method.getReturnType() != void.class) {
      return "does not return void; let it wait for its result, for example with block() or join()";
    }
    String why = Proxies.whyNotIntercepted(type, method);
    return why == null ? null : why + ", so it would run on every instance";
  }
}
