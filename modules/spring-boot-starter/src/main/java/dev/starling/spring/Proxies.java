package dev.starling.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;

/** What the proxies of Spring cannot do. */
final class Proxies {
  /** Spring calls methods with these annotations on the bean itself, not on its proxy. */
  private static final List<String> CALLBACKS =
      List.of("jakarta.annotation.PostConstruct", "jakarta.annotation.PreDestroy");

  private Proxies() {}

  /** Returns why the proxy of a bean does not see the calls of a method; null if it does. */
  static @Nullable String whyNotIntercepted(Class<?> type, Method method) {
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
