package dev.starling.spring;

import dev.starling.erldist.input.TypedValues;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Reads {@code starling.enabled}. Spring's conditions take "yes" for neither true nor false. */
final class NodeEnabled implements Condition {
  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    String value = context.getEnvironment().getProperty("starling.enabled", "true");
    return !value.isEmpty()
        && TypedValues.flag(value)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "starling.enabled: '"
                            + value
                            + "' is not usable; accepted: true or false"));
  }

  static final class Not implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return !new NodeEnabled().matches(context, metadata);
    }
  }
}
