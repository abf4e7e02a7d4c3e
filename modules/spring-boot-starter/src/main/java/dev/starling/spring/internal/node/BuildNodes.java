package dev.starling.spring.internal.node;

import dev.starling.spring.internal.support.BuildPhase;
import dev.starling.swarm.Swarm;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * In a {@link BuildPhase}, puts a {@link SoloNode} in the place of each bean {@link Swarm}, also of
 * one that the application defines. Neither the bean's method nor a customizer is called, because
 * they may need secrets or a cluster.
 */
public final class BuildNodes implements InstantiationAwareBeanPostProcessor, DisposableBean {
  private final SoloNode node = new SoloNode();
  private final ConfigurableEnvironment environment;

  public BuildNodes(ConfigurableEnvironment environment) {
    this.environment = environment;
  }

  @Override
  public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
    return type == Swarm.class && BuildPhase.isActive() ? node.start(environment) : null;
  }

  /** Spring does not close such a bean, and its node would keep a failed build from ending. */
  @Override
  public void destroy() {
    node.destroy();
  }
}
