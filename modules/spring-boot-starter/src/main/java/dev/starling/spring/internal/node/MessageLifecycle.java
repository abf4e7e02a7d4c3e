package dev.starling.spring.internal.node;

import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.spring.internal.caches.EvictionTopic;
import dev.starling.spring.internal.support.BeanMethod;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.util.ClassUtils;

/**
 * Gives the application stored messages only while all of its beans can handle them, and lets it
 * finish the others before its listeners and the HTTP API stop.
 */
public final class MessageLifecycle implements SmartLifecycle, SmartApplicationListener {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");

  /** Runners register handlers, too, but one may never return. */
  private static final Duration RUNNERS = Duration.ofSeconds(5);

  /** A runner that adds no further handler for so long may be waiting for its messages. */
  private static final Duration AFTER_HANDLER = Duration.ofSeconds(2);

  private final HostedNode node;
  private final Gate gate;
  private final ConfigurableApplicationContext context;
  private final @Nullable Shutdown moment;
  private final NodeShutdown shutdown;
  private volatile boolean running;

  /** Holds the stored messages back before any bean gets the node. */
  public static final class Gate implements BeanPostProcessor {
    private final List<HostedNode> nodes = new ArrayList<>();
    private boolean open;
    private int handlers;

    @Override
    public synchronized Object postProcessBeforeInitialization(Object bean, String name) {
      if (bean instanceof HostedNode node && !open) {
        nodes.add(node);
      }
      // Each bean prolongs the wait. It ends by itself if one of them waits for a stored message.
      nodes.forEach(node -> node.setStarting(true));
      return bean;
    }

    /** All beans exist. From now on a timer opens the gate, unless the runners return first. */
    synchronized void beginRunners(BiConsumer<Duration, Runnable> timer) {
      timer.accept(RUNNERS, this::open);
      nodes.forEach(node -> node.beginRunners(() -> handleHandlerAdded(timer)));
    }

    private synchronized void handleHandlerAdded(BiConsumer<Duration, Runnable> timer) {
      int number = ++handlers;
      timer.accept(AFTER_HANDLER, () -> openIfLast(number));
    }

    private synchronized void openIfLast(int handler) {
      if (handler == handlers) {
        open();
      }
    }

    private synchronized void open() {
      open = true;
      nodes.forEach(node -> node.setStarting(false));
      nodes.clear();
    }
  }

  public MessageLifecycle(
      Swarm swarm,
      Gate gate,
      ConfigurableApplicationContext context,
      @Nullable Shutdown moment,
      NodeShutdown shutdown) {
    this.node = HostedNode.of(swarm);
    this.gate = gate;
    this.context = context;
    this.moment = moment;
    this.shutdown = shutdown;
  }

  @Override
  public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
    return Stream.of(
            ContextRefreshedEvent.class, AvailabilityChangeEvent.class, ContextClosedEvent.class)
        .anyMatch(each -> each.isAssignableFrom(type));
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    if (!context.equals(event.getSource())) {
      return;
    }
    if (event instanceof ContextRefreshedEvent) {
      if (context.getBeanNamesForType(ApplicationArguments.class, false, false).length > 0) {
        gate.beginRunners(timer());
      } else {
        gate.open(); // Without SpringApplication, nothing follows.
      }
      warnOfEventListeners();
    } else if (event instanceof AvailabilityChangeEvent<?> change
        && change.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
      gate.open();
    } else if (event instanceof ContextClosedEvent) {
      node.beginStop(); // Executors and lifecycle beans stop next.
    }
  }

  /** Its thread ends when it is idle. That of the JDK would hold the class loader for ever. */
  private static BiConsumer<Duration, Runnable> timer() {
    CustomizableThreadFactory threads = new CustomizableThreadFactory("starling-runners-");
    threads.setDaemon(true);
    ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(0, threads);
    timer.setKeepAliveTime(1, TimeUnit.SECONDS);
    return (delay, task) -> {
      var unused = timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    };
  }

  /** Making them handlers would take messages from a handler that the program registers later. */
  private void warnOfEventListeners() {
    BeanMethod.forEachDeclared(
        context.getBeanFactory(),
        EventListener.class,
        (type, method) -> {
          if (takesMessages(method)) {
            warn(ClassUtils.getUserClass(type).getName() + "." + method.getName());
          }
        });
    for (String name : context.getBeanNamesForType(ApplicationListener.class, true, false)) {
      if (isMessage(
          ResolvableType.forClass(context.getType(name, false))
              .as(ApplicationListener.class)
              .getGeneric())) {
        warn("the bean " + name);
      }
    }
  }

  private static boolean takesMessages(Method method) {
    EventListener listener =
        AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
    return (listener != null && List.of(listener.classes()).contains(MessageReceived.class))
        || (method.getParameterCount() == 1
            && isMessage(ResolvableType.forMethodParameter(method, 0)));
  }

  private static boolean isMessage(ResolvableType event) {
    return event.toClass() == MessageReceived.class
        || event.as(PayloadApplicationEvent.class).getGeneric().toClass() == MessageReceived.class;
  }

  private static void warn(String listener) {
    LOG.log(
        Level.WARNING,
        "{0} listens for MessageReceived. An @EventListener only watches: it confirms no critical"
            + " message, and sees a stored one only after a handler has confirmed it. To act on"
            + " messages, use swarm.comms().onMessage",
        listener);
  }

  @Override
  public void start() {
    running = true;
  }

  @Override
  public void stop() {
    running = false;
    if (context.isClosed()) {
      if (shutdown.leavesAfterDrain()) {
        node.expectLeaving();
      }
      node.drain(topic -> moment == Shutdown.AFTER_BEANS || topic.startsWith(EvictionTopic.PREFIX));
    }
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public int getPhase() {
    return SwarmLifecycle.PHASE + 2;
  }
}
