package dev.starling.spring;

import dev.starling.swarm.Swarm;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Explains a missing {@link Swarm}, before Spring Boot gives its general advice. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class MissingSwarmAnalyzer extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException> {
  @Override
  protected @Nullable FailureAnalysis analyze(Throwable root, NoSuchBeanDefinitionException cause) {
    if (cause.getBeanType() != Swarm.class || cause.getNumberOfBeansFound() > 0) {
      return null;
    }
    return new FailureAnalysis(
        "A bean needs a Swarm, but the auto-configuration of Starling is not loaded, as in a slice test.",
        "Add @ImportAutoConfiguration(SwarmAutoConfiguration.class) to the test, or define a Swarm or a mock of it.",
        cause);
  }
}
