package dev.starling.spring.internal.settings;

import dev.starling.erldist.input.TypedValues;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Reads {@code starling.enabled}. Spring's conditions take "yes" for neither true nor false. */
public final class NodeEnabled implements Condition {
  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    return flag(context, "starling.enabled", false);
  }

  private static boolean flag(ConditionContext context, String name, boolean ifEmpty) {
    String value = context.getEnvironment().getProperty(name, "true");
    return value.isEmpty()
        ? ifEmpty
        : TypedValues.flag(value)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        name + ": '" + value + "' is not usable; accepted: true or false"));
  }

  /** Whether the {@code SoloNode} is a bean. */
  public static final class SoloBean implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return flag(context, "starling.solo-bean", true);
    }
  }

  public static final class Not implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return !new NodeEnabled().matches(context, metadata);
    }
  }
}
