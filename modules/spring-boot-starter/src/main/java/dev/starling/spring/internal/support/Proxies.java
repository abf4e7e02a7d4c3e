package dev.starling.spring.internal.support;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;

/** What the proxies of Spring do, and cannot do. */
public final class Proxies {
  /** Spring calls methods with these annotations on the bean itself, not on its proxy. */
  private static final List<String> CALLBACKS =
      List.of("jakarta.annotation.PostConstruct", "jakarta.annotation.PreDestroy");

  private Proxies() {}

  /** Returns whether a type is, extends or implements one of a library that may be absent. */
  public static boolean isA(@Nullable Class<?> type, String name) {
    return type != null
        && (type.getName().equals(name)
            || isA(type.getSuperclass(), name)
            || Stream.of(type.getInterfaces()).anyMatch(each -> isA(each, name)));
  }

  /** Returns whether a bean is a proxy with advice of this type. */
  public static boolean hasAdvice(Object bean, Class<?> type) {
    return bean instanceof Advised proxy
        && Stream.of(proxy.getAdvisors()).anyMatch(each -> type.isInstance(each.getAdvice()));
  }

  /** Returns why the proxy of a bean does not see the calls of a method; null if it does. */
  public static @Nullable String whyNotIntercepted(Class<?> type, Method method) {
    int modifiers = method.getModifiers();
    int forbidden = modifiers & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL);
    if (ClassUtils.isLambdaClass(type) || Proxy.isProxyClass(type)) {
      return null; // Spring implements the interfaces of these classes instead of extending them.
    } else if (forbidden != 0) {
      return "is " + Modifier.toString(forbidden);
    } else if (Modifier.isFinal(type.getModifiers())) {
      return "its class is final";
    } else if ((modifiers & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0
        && !method.getDeclaringClass().getPackageName().equals(type.getPackageName())) {
      return "is private to another package";
    } else if (CALLBACKS.stream().anyMatch(MergedAnnotations.from(method)::isPresent)) {
      return "is a lifecycle callback";
    }
    return null;
  }
}
