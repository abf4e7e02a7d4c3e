package dev.starling.spring.internal.topics;

import dev.starling.core.api.Codec;
import dev.starling.core.api.TypeRef;
import dev.starling.core.api.Value;
import dev.starling.spring.TopicListener;
import dev.starling.spring.internal.node.SwarmLifecycle;
import dev.starling.spring.internal.support.BeanMethod;
import dev.starling.spring.internal.support.Calls;
import dev.starling.spring.internal.support.MethodLifecycle;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.TopicEvent;
import dev.starling.swarm.TopicSubscription;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.host.StandingListener;
import java.lang.System.Logger.Level;
import java.lang.reflect.GenericArrayType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/** Subscribes the methods with {@link TopicListener}. */
public final class TopicListeners extends MethodLifecycle<TopicListener> {
  /** The node itself gives up on silent members sooner. */
  private static final long ANNOUNCE_SECONDS = 10;

  private static final int MAX_DEPTH = 8;

  private static final long WARNING_GAP_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Makes a subscription on the node, which may start later. */
  public interface Node {
    Subscription subscribe(Function<Swarm, Subscription> subscribe);
  }

  private final Node node;
  private final List<BeanMethod<TopicListener>> listeners = new ArrayList<>();
  private volatile @Nullable Swarm subscribed;

  public TopicListeners(ConfigurableApplicationContext context, Node node) {
    super(context, TopicListener.class);
    this.node = node;
  }

  @Override
  protected void prepare(BeanMethod<TopicListener> method) {
    method.require(
        method.method().getParameterCount() == 1,
        "needs one parameter: the value, a TopicEvent.Message, a TopicEvent.Missed or a TopicEvent");
    var unused = codec(method);
    listeners.add(method);
  }

  private Codec<?> codec(BeanMethod<TopicListener> method) {
    String name = resolve(method.annotation().codec());
    if (!name.isEmpty()) {
      method.require(
          beans.containsBean(name) && beans.getBean(name) instanceof Codec,
          "no bean of type Codec is named " + name);
      return beans.getBean(name, Codec.class);
    }
    if (takes(method, TopicEvent.Missed.class)) {
      return Codec.of(Value.class);
    }
    ResolvableType parameter = method.parameter(0);
    ResolvableType value =
        TopicEvent.class.isAssignableFrom(parameter.toClass())
            ? parameter.getGeneric(0)
            : parameter;
    try {
      return TypeRef.of(withoutVariables(value, MAX_DEPTH).getType());
    } catch (IllegalArgumentException e) {
      throw method.refusal(e.getMessage() + "; name a bean of type Codec in the attribute codec");
    }
  }

  /** Replaces the type variables of a superclass. The depth ends a bound that names itself. */
  private static ResolvableType withoutVariables(ResolvableType type, int depth) {
    if (type.getType() instanceof GenericArrayType) {
      return type;
    } else if (!type.hasGenerics() || depth == 0) {
      return ResolvableType.forClass(type.toClass());
    }
    return ResolvableType.forClassWithGenerics(
        type.toClass(),
        Stream.of(type.getGenerics())
            .map(each -> withoutVariables(each, depth - 1))
            .toArray(ResolvableType[]::new));
  }

  @Override
  protected Subscription open(BeanMethod<TopicListener> method, Calls calls) {
    String topic = resolve(method.annotation().value());
    List<BeanMethod<TopicListener>> siblings =
        listeners.stream()
            .filter(each -> each.beanName().equals(method.beanName()))
            .filter(each -> resolve(each.annotation().value()).equals(topic))
            .toList();
    List<BeanMethod<TopicListener>> forGaps =
        siblings.stream().filter(each -> takes(each, TopicEvent.Missed.class)).toList();
    if (forGaps.contains(method) && forGaps.size() < siblings.size()) {
      return () -> {}; // Each subscription has its own gaps, so those of its siblings call it.
    }
    boolean seesGaps =
        !forGaps.isEmpty() || siblings.stream().anyMatch(each -> takes(each, TopicEvent.class));
    Receiver receiver =
        new Receiver(
            topic, method, forGaps.contains(method) ? List.of(method) : forGaps, !seesGaps, calls);
    return node.subscribe(swarm -> {
      subscribed = swarm;
      StandingListener<TopicEvent<?>> listener = receiver::receive;
      return swarm.topic(topic, codec(method)).listen(listener);
    });
  }

  private static boolean takes(BeanMethod<TopicListener> method, Class<?> type) {
    return method.parameter(0).toClass() == type;
  }

  /** Passes the events of one subscription on, one at a time. */
  private static final class Receiver {
    private final String topic;
    private final BeanMethod<TopicListener> method;
    private final Class<?> wanted;
    private final List<BeanMethod<TopicListener>> forGaps;
    private final boolean warns;
    private final Calls calls;
    private long nextWarningNanos = System.nanoTime();

    Receiver(
        String topic,
        BeanMethod<TopicListener> method,
        List<BeanMethod<TopicListener>> forGaps,
        boolean warns,
        Calls calls) {
      this.topic = topic;
      this.method = method;
      this.wanted = method.parameter(0).toClass();
      this.forGaps = forGaps;
      this.warns = warns;
      this.calls = calls;
    }

    void receive(TopicEvent<?> event) {
      try {
        if (event instanceof TopicEvent.Missed<?> gap) {
          receiveGap(gap);
        } else if (event instanceof TopicEvent.Message<?> message
            && wanted != TopicEvent.Missed.class) {
          method.call(calls, TopicEvent.class.isAssignableFrom(wanted) ? message : message.value());
        }
      } catch (Exception e) {
        ReflectionUtils.rethrowRuntimeException(e);
      }
    }

    private void receiveGap(TopicEvent.Missed<?> gap) throws Exception {
      if (wanted == TopicEvent.class) {
        method.call(calls, gap);
      }
      for (BeanMethod<TopicListener> each : forGaps) {
        each.call(calls, gap);
      }
      if (warns && System.nanoTime() - nextWarningNanos >= 0) {
        nextWarningNanos = System.nanoTime() + WARNING_GAP_NANOS;
        LOG.log(
            Level.WARNING,
            "{0}.{1} may have missed messages of the topic {2}: {3}. To handle that, give the bean a"
                + " second listener for the topic, with a parameter TopicEvent.Missed",
            method.type().getName(),
            method.method().getName(),
            topic,
            gap.detail());
      }
    }
  }

  /** The application then gets all that is published after its start. */
  @Override
  protected void opened(List<Subscription> all) {
    try {
      for (Subscription each : all) {
        if (each instanceof TopicSubscription pending) {
          pending.announced().toCompletableFuture().get(ANNOUNCE_SECONDS, TimeUnit.SECONDS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.log(Level.WARNING, "other instances may not know the topic listeners yet", e);
    }
  }

  /** Publishers count the messages in the queues as delivered. */
  @Override
  protected void ending(List<Subscription> all) {
    if (subscribed != null) {
      HostedNode.of(subscribed).finish(all);
    }
  }

  /** Just inside the life of the node, and so around that of the web server and the schedulers. */
  @Override
  public int getPhase() {
    return SwarmLifecycle.PHASE + 1;
  }
}
