package dev.starling.spring.internal.node;

import dev.starling.core.api.Quorum;
import dev.starling.spring.internal.settings.TagSettings;
import dev.starling.spring.internal.support.BuildPhase;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.host.HostedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationNotAllowedException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * The node of an application with {@code starling.enabled=false}, or in a {@link BuildPhase}. It
 * starts only if a bean asks for it, and meets no other: it has a random cookie, and is registered
 * nowhere.
 */
public final class SoloNode implements DisposableBean {
  /** A node that cannot meet another need not wait for one before it commands. */
  public static final Duration NO_GRACE = Duration.ofMillis(1);

  private final List<Runnable> waiting = new ArrayList<>();
  private volatile @Nullable Swarm swarm;

  /** Returns the node that has the locks of an application, also if that is no bean. */
  public static Swarm nodeOf(ConfigurableApplicationContext context) {
    ObjectProvider<Swarm> bean = context.getBeanProvider(Swarm.class);
    SoloNode solo = context.getBeanProvider(SoloNode.class).getIfAvailable();
    if (solo == null) {
      return bean.getObject();
    }
    try {
      return bean.getIfAvailable(() -> solo.start(context.getEnvironment()));
    } catch (BeanCreationNotAllowedException e) {
      return solo.start(context.getEnvironment()); // Spring is destroying its beans.
    }
  }

  @Override
  public void destroy() {
    Swarm started = swarm;
    if (started != null) {
      started.close();
    }
  }

  public synchronized Swarm start(ConfigurableEnvironment environment) {
    if (swarm != null) {
      return swarm;
    }
    SwarmBuilder builder =
        Swarm.builder()
            .name("solo@127.0.0.1")
            .cookie(UUID.randomUUID().toString())
            .epmd(EpmdMode.NONE)
            .quorum(Quorum.ONE)
            .discoveryGrace(NO_GRACE)
            .handOverOnShutdown(false);
    TagSettings.read(environment).forEach(builder::tag);
    Swarm started = builder.start().awaitData(Duration.ofSeconds(30));
    if (BuildPhase.isActive()) {
      HostedNode node = HostedNode.of(started);
      node.jobs().endTasks(); // It still leads, because a bean may need a lock for its start.
      node.outboxListing().discardMessages();
    }
    swarm = started;
    waiting.forEach(Runnable::run);
    waiting.clear();
    return started;
  }

  /** Subscribes now if the node runs, and otherwise when it starts. */
  public synchronized Subscription subscribe(Function<Swarm, Subscription> subscribe) {
    if (swarm != null) {
      return subscribe.apply(swarm);
    }
    AtomicReference<Subscription> actual = new AtomicReference<>(() -> {});
    Runnable later = () -> actual.set(subscribe.apply(Objects.requireNonNull(swarm)));
    waiting.add(later);
    return () -> {
      synchronized (this) {
        waiting.remove(later);
      }
      Objects.requireNonNull(actual.get()).close();
    };
  }
}
