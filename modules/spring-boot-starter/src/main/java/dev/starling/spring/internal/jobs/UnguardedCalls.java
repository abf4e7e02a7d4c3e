package dev.starling.spring.internal.jobs;

import dev.starling.spring.internal.support.SelfCalls;
import dev.starling.spring.internal.support.ThisFlow;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the calls of a bean's jobs that pass no proxy, and so would run on every instance. A job
 * may make such a call, also through private methods that only jobs call.
 */
final class UnguardedCalls {
  private final Class<?> bean;
  private final Set<Method> jobs;

  /** Ends the search among methods that call each other. */
  private final Set<Method> visited = new HashSet<>();

  private UnguardedCalls(Class<?> bean, Set<Method> jobs) {
    this.bean = bean;
    this.jobs = jobs;
  }

  static Optional<SelfCalls.Call> findFirst(Class<?> bean, Set<Method> jobs) {
    UnguardedCalls search = new UnguardedCalls(bean, jobs);
    return search.callsOf(jobs).stream().filter(call -> !search.isInJob(call)).findFirst();
  }

  private List<SelfCalls.Call> callsOf(Set<Method> methods) {
    return Stream.concat(
            SelfCalls.find(bean, methods).stream(),
            ThisFlow.find(bean, methods).stream()
                .map(call -> new SelfCalls.Call(call.from(), null, call.to())))
        .toList();
  }

  private boolean isInJob(SelfCalls.Call call) {
    return jobs.stream().anyMatch(call::isFrom)
        || Stream.of(ReflectionUtils.getUniqueDeclaredMethods(bean))
            .anyMatch(method -> call.isFrom(method) && isHelperOfJobs(method));
  }

  /** Spring itself may call a method that has an annotation. */
  private boolean isHelperOfJobs(Method method) {
    if (!Modifier.isPrivate(method.getModifiers()) || method.getAnnotations().length > 0) {
      return false;
    } else if (!visited.add(method)) {
      return true;
    }
    List<SelfCalls.Call> calls = callsOf(Set.of(method));
    return !calls.isEmpty() && calls.stream().allMatch(this::isInJob);
  }
}
