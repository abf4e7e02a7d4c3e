package dev.starling.spring.internal.jobs;

import dev.starling.spring.CommanderOnly;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/** Names the job of a {@link CommanderOnly} method. All releases must agree on these names. */
final class JobNames {
  private record Key(Class<?> type, Method method) {}

  private final String application;
  private final EmbeddedValueResolver placeholders;
  private final Map<Key, String> names = new ConcurrentHashMap<>();
  private final Set<String> chosenNames = ConcurrentHashMap.newKeySet();

  JobNames(ConfigurableApplicationContext context) {
    application = context.getEnvironment().getProperty("spring.application.name", "").strip();
    placeholders = new EmbeddedValueResolver(context.getBeanFactory());
  }

  String of(Class<?> type, Method method) {
    return names.computeIfAbsent(new Key(ClassUtils.getUserClass(type), method), this::create);
  }

  private String create(Key key) {
    CommanderOnly settings =
        AnnotatedElementUtils.findMergedAnnotation(
            AopUtils.getMostSpecificMethod(key.method, key.type), CommanderOnly.class);
    String chosen = settings == null ? "" : resolve(settings.name());
    if (!chosen.isEmpty()) {
      chosenNames.add(chosen);
      return chosen;
    }
    // The names of generated classes differ between processes.
    boolean isGenerated = ClassUtils.isLambdaClass(key.type) || Proxy.isProxyClass(key.type);
    Class<?> owner = isGenerated ? key.method.getDeclaringClass() : key.type;
    return "%s/%s.%s"
        .formatted(
            application.isEmpty() ? owner.getPackageName() : application,
            ClassUtils.getShortName(owner),
            key.method.getName());
  }

  /** Returns whether a name was made of those of the application, the class and the method. */
  boolean isDerived(String name) {
    return !chosenNames.contains(name);
  }

  String resolve(String text) {
    return Objects.requireNonNullElse(placeholders.resolveStringValue(text), "");
  }
}
