package dev.starling.spring.internal.health;

import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Adds the node's indicators to the health groups for liveness and readiness, in any version of
 * Spring Boot. Its groups implement further interfaces, on which Spring Security relies. So they
 * are not replaced, but get a proxy with all their interfaces.
 */
public final class ProbeGroups {
  private ProbeGroups() {}

  /**
   * Returns the same groups with more members.
   *
   * @param byName returns one of {@code groups}, or null
   */
  public static Object extend(
      Object groups, Function<String, @Nullable Object> byName, Environment environment) {
    IdentityHashMap<Object, Object> larger = new IdentityHashMap<>();
    NodeHealth.GROUPS.forEach((name, more) -> {
      Object group = byName.apply(name);
      Set<String> excluded =
          Binder.get(environment)
              .bind(
                  "management.endpoint.health.group." + name + ".exclude",
                  Bindable.setOf(String.class))
              .orElseGet(Set::of);
      if (group != null && !excluded.contains("*")) {
        larger.put(group, withMembers(group, more, excluded));
      }
    });
    return larger.isEmpty() ? groups : proxy(groups, call -> replace(call.proceed(), larger));
  }

  private static Object withMembers(Object group, Set<String> more, Set<String> excluded) {
    return proxy(
        group,
        call ->
            call.getMethod().getName().equals("isMember")
                    && call.getArguments()[0] instanceof String name
                    && more.contains(name)
                    && !excluded.contains(name)
                ? true
                : call.proceed());
  }

  private static @Nullable Object replace(
      @Nullable Object result, IdentityHashMap<Object, Object> larger) {
    if (result instanceof Set<?> all && containsGroup(all, larger)) {
      return all.stream()
          .map(each -> larger.getOrDefault(each, each))
          .collect(Collectors.toCollection(LinkedHashSet::new));
    }
    return result == null ? null : larger.getOrDefault(result, result);
  }

  private static boolean containsGroup(Collection<?> all, IdentityHashMap<Object, Object> larger) {
    return all.stream().anyMatch(larger::containsKey);
  }

  private static Object proxy(Object target, MethodInterceptor advice) {
    ProxyFactory factory = new ProxyFactory(target);
    factory.addAdvice(advice);
    return factory.getProxy(target.getClass().getClassLoader());
  }
}
