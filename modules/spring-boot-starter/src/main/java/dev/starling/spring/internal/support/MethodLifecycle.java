package dev.starling.spring.internal.support;

import dev.starling.swarm.Subscription;
import java.lang.System.Logger.Level;
import java.lang.annotation.Annotation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/** Lets the swarm call the methods with one annotation for as long as the application runs. */
public abstract class MethodLifecycle<A extends Annotation>
    implements SmartLifecycle, SmartInitializingSingleton {
  protected static final System.Logger LOG = System.getLogger("dev.starling.spring");

  protected final ConfigurableListableBeanFactory beans;
  private final ConfigurableApplicationContext context;
  private final Class<A> annotation;
  private final Duration patience;
  private final List<Subscription> subscriptions = new ArrayList<>();
  private List<BeanMethod<A>> methods = List.of();
  private volatile @Nullable Calls running;

  protected MethodLifecycle(ConfigurableApplicationContext context, Class<A> annotation) {
    this.context = context;
    this.beans = context.getBeanFactory();
    this.annotation = annotation;
    this.patience =
        Binder.get(context.getEnvironment())
            .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
            .orElseGet(() -> Duration.ofSeconds(30));
  }

  /** Throws if a method is not usable. Called before any lifecycle bean starts. */
  protected abstract void prepare(BeanMethod<A> method);

  /** Has a method called until the result is closed. */
  protected abstract Subscription open(BeanMethod<A> method, Calls calls);

  /** Called when all methods are open. */
  protected void opened(List<Subscription> all) {}

  /** Called before the methods are closed because the application ends. */
  protected void ending(List<Subscription> all) {}

  protected final String resolve(String text) {
    return Objects.requireNonNullElse(
        new EmbeddedValueResolver(beans).resolveStringValue(text), "");
  }

  @Override
  public void afterSingletonsInstantiated() {
    methods = BeanMethod.find(beans, annotation);
    methods.forEach(this::prepare);
  }

  @Override
  public void start() {
    Calls calls = new Calls();
    running = calls;
    for (BeanMethod<A> method : methods) {
      try {
        subscriptions.add(open(method, calls));
      } catch (RuntimeException e) {
        stop();
        IllegalStateException refusal = method.refusal(String.valueOf(e.getMessage()));
        refusal.addSuppressed(e);
        throw refusal;
      }
    }
    opened(subscriptions);
  }

  /** Blocks, because Spring would not wait for a callback before it stops beans of this phase. */
  @Override
  public void stop() {
    Calls calls = running;
    running = null;
    if (context.isClosed()) {
      ending(subscriptions);
    }
    subscriptions.forEach(Subscription::close);
    subscriptions.clear();
    try {
      if (calls != null && !calls.close(patience)) {
        LOG.log(
            Level.WARNING,
            "a method with @{0} has not returned within spring.lifecycle.timeout-per-shutdown-phase",
            annotation.getSimpleName());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public boolean isRunning() {
    return running != null;
  }
}
