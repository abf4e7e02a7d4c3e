package dev.starling.spring;

import dev.starling.spring.WorkProperties.Shutdown;
import dev.starling.swarm.Swarm;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Gives the node its {@linkplain ShutdownOrder place} among the beans that Spring destroys. Spring
 * begins with the bean that was registered last, after those that depend on it.
 */
final class NodeShutdown implements ApplicationListener<ContextClosedEvent> {
  private static final String STEP = NodeShutdown.class.getName() + ".step";

  private final ConfigurableApplicationContext context;
  private final @Nullable Swarm swarm;
  private final @Nullable Shutdown moment;

  /**
   * Creates the listener.
   *
   * @param swarm null for a {@link SoloNode}, which Spring closes as any other bean
   */
  NodeShutdown(
      ConfigurableApplicationContext context, @Nullable Swarm swarm, @Nullable Shutdown moment) {
    this.context = context;
    this.swarm = swarm;
    this.moment = moment;
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (!context.equals(event.getApplicationContext())
        || moment == Shutdown.BEFORE_TASKS
        || !(context.getBeanFactory() instanceof DefaultSingletonBeanRegistry registry)) {
      return;
    }
    var order = new ShutdownOrder(context.getBeanFactory(), moment == Shutdown.AFTER_BEANS);
    if (swarm == null && order.mayLock()) {
      var unused = SoloNode.nodeOf(context); // Spring creates no bean while it destroys others.
    }
    var caches = context.getBeansOfType(CachePostProcessor.class, false, false).values();
    order.early().forEach(name -> registry.registerDependentBean(STEP, name));
    registry.registerDisposableBean(
        STEP,
        () -> {
          if (swarm != null && !isLeftToParent()) {
            if (!order.mayStillEvict()) {
              caches.forEach(CachePostProcessor::finish);
            }
            swarm.close();
          }
        });
  }

  /** A parent closes its children first, and may still have tasks. */
  private boolean isLeftToParent() {
    return context.getBeanNamesForType(Swarm.class, true, false).length == 0
        && context.getParent() instanceof ConfigurableApplicationContext parent
        && parent.isClosed();
  }

  /** The web server and the schedulers of a closing context have stopped. */
  void handleStopped() {
    if (swarm != null && moment == Shutdown.BEFORE_TASKS) {
      swarm.close();
    }
  }
}
