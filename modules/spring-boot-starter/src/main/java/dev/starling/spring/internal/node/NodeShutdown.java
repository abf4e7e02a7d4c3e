package dev.starling.spring.internal.node;

import dev.starling.spring.internal.caches.CachePostProcessor;
import dev.starling.spring.internal.caches.EvictionTopic;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Lets the node leave when the web server and the schedulers have stopped, unless {@linkplain
 * ShutdownOrder later work} needs it. Then only the program's tasks and handlers end at that
 * moment, so that they meet no stopped bean, and the node leaves when the beans are destroyed.
 */
public final class NodeShutdown implements ApplicationListener<ContextClosedEvent> {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");
  private static final String STEP = "dev.starling.spring.NodeShutdown.step";

  private final ConfigurableApplicationContext context;
  private final @Nullable Swarm swarm;
  private final @Nullable Shutdown moment;
  private final AtomicBoolean left = new AtomicBoolean();

  /**
   * Creates the listener.
   *
   * @param swarm null for a {@link SoloNode}, which Spring closes as any other bean
   */
  public NodeShutdown(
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
    var order = new ShutdownOrder(context.getBeanFactory());
    var caches = caches();
    List<String> early = order.early();
    // Spring begins with the bean that was registered last, after those that depend on it.
    early.forEach(name -> registry.registerDependentBean(STEP, name));
    registry.registerDisposableBean(
        STEP,
        () -> {
          if (!isLeftToParent()) {
            leave(caches, order.mayStillEvict(early));
          }
        });
  }

  private Collection<CachePostProcessor> caches() {
    return context.getBeansOfType(CachePostProcessor.class, false, false).values();
  }

  private void leave(Collection<CachePostProcessor> caches, Set<String> mayStillEvict) {
    if (swarm != null && !left.getAndSet(true)) {
      caches.forEach(each -> each.finish(mayStillEvict));
      swarm.close();
    }
  }

  /** A parent closes its children first, and may still have tasks. */
  private boolean isLeftToParent() {
    return context.getBeanNamesForType(Swarm.class, true, false).length == 0
        && context.getParent() instanceof ConfigurableApplicationContext parent
        && parent.isClosed();
  }

  /** The web server and the schedulers of a closing context have stopped. */
  void handleStopped() {
    if (moment == Shutdown.AFTER_BEANS) {
      return;
    }
    var order = new ShutdownOrder(context.getBeanFactory());
    HostedNode node = swarm == null ? null : HostedNode.of(swarm);
    if (moment != Shutdown.BEFORE_TASKS && node != null && node.isReal() && stays(order)) {
      node.endCallbacks(topic -> topic.startsWith(EvictionTopic.PREFIX));
    } else {
      leave(caches(), order.mayStillEvict(List.of()));
    }
  }

  /** Returns whether it is already certain that {@link #handleStopped} lets the node leave. */
  boolean leavesAfterDrain() {
    return moment == Shutdown.BEFORE_TASKS
        || (moment != Shutdown.AFTER_BEANS
            && !isLeftToParent()
            && !new ShutdownOrder(context.getBeanFactory()).needsNode());
  }

  private boolean stays(ShutdownOrder order) {
    if (!order.needsNode() && !isLeftToParent()) {
      return false;
    }
    List<String> supports = order.supports();
    if (moment == Shutdown.AFTER_TASKS || supports.isEmpty()) {
      return true;
    }
    LOG.log(
        Level.WARNING,
        "the node leaves before awaited tasks and destroy methods have finished, because it may"
            + " need the beans {0}, which stop next. If it does not, set"
            + " starling.shutdown=after-tasks; otherwise before-tasks",
        supports);
    return false;
  }
}
