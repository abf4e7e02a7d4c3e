package dev.starling.spring.internal.settings;

import dev.starling.erldist.input.TypedValues;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Reads {@code starling.enabled}. Spring's conditions take "yes" for neither true nor false. */
public final class NodeEnabled implements Condition {
  public static final String ENABLED = "starling.enabled";
  public static final String SOLO_BEAN = "starling.solo-bean";

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    return isEnabled(context.getEnvironment());
  }

  public static boolean isEnabled(Environment environment) {
    return flag(environment, ENABLED, false);
  }

  public static boolean hasSoloBean(Environment environment) {
    return flag(environment, SOLO_BEAN, true);
  }

  /** In a test or a build, a variable that only the deployment defines counts as absent. */
  private static String text(Environment environment, String name) {
    try {
      return environment.getProperty(name, "true");
    } catch (IllegalArgumentException unresolved) {
      if (AbsentValues.isForDeployment(name, environment)) {
        return "true";
      }
      throw unresolved;
    }
  }

  private static boolean flag(Environment environment, String name, boolean ifEmpty) {
    String value = text(environment, name);
    return value.isEmpty()
        ? ifEmpty
        : TypedValues.flag(value)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    name + ": '" + value + "' is not usable; accepted: true or false"));
  }

  /** Whether the {@code SoloNode} is a bean. */
  public static final class SoloBean implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return hasSoloBean(context.getEnvironment());
    }
  }

  public static final class Not implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return !new NodeEnabled().matches(context, metadata);
    }
  }
}
