package dev.starling.spring.internal.settings;

import java.util.Optional;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Whether the application has an address for the HTTP API. Spring's own condition would fail a
 * build if the address has a placeholder that only the deployment defines.
 */
public final class HttpAddress implements Condition {
  public static final String PROPERTY = "starling.http.address";

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    return of(context.getEnvironment()).isPresent();
  }

  /** Returns the address, which may be an empty text. */
  public static Optional<String> of(Environment environment) {
    return Optional.ofNullable(Binder.get(environment).bind(PROPERTY, String.class).orElse(null))
        .filter(address -> !address.equalsIgnoreCase("false"));
  }
}
