package dev.starling.spring;

import dev.starling.core.api.Codec;
import dev.starling.core.api.TypeRef;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.TopicEvent;
import dev.starling.swarm.TopicSubscription;
import java.lang.System.Logger.Level;
import java.lang.reflect.GenericArrayType;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/** Subscribes the methods with {@link TopicListener}. */
final class TopicListeners extends MethodLifecycle<TopicListener> {
  /** The node itself gives up on silent members sooner. */
  private static final long ANNOUNCE_SECONDS = 10;

  private static final int MAX_DEPTH = 8;

  private final @Nullable Swarm swarm;

  /** Without a node, only checks the methods. */
  TopicListeners(ConfigurableApplicationContext context, @Nullable Swarm swarm) {
    super(context, TopicListener.class);
    this.swarm = swarm;
  }

  @Override
  void prepare(BeanMethod<TopicListener> method) {
    method.require(
        method.method().getParameterCount() == 1
            && method.parameter(0).toClass() != TopicEvent.Missed.class,
        "needs one parameter: the value, a TopicEvent.Message or a TopicEvent");
    var unused = codec(method);
  }

  private Codec<?> codec(BeanMethod<TopicListener> method) {
    String name = resolve(method.annotation().codec());
    if (!name.isEmpty()) {
      method.require(
          beans.containsBean(name) && beans.getBean(name) instanceof Codec,
          "no bean of type Codec is named " + name);
      return beans.getBean(name, Codec.class);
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
  Subscription open(BeanMethod<TopicListener> method, Calls calls) {
    if (swarm == null) {
      return () -> {};
    }
    Class<?> wanted = method.parameter(0).toClass();
    boolean takesEvents = TopicEvent.class.isAssignableFrom(wanted);
    return swarm
        .topic(resolve(method.annotation().value()), codec(method))
        .listen(
            event -> {
              try {
                if (takesEvents && wanted.isInstance(event)) {
                  method.call(calls, event);
                } else if (event instanceof TopicEvent.Message<?> message) {
                  method.call(calls, message.value());
                }
              } catch (Exception e) {
                ReflectionUtils.rethrowRuntimeException(e);
              }
            });
  }

  /** The application then gets all that is published after its start. */
  @Override
  void opened(List<Subscription> all) {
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

  /** Just inside the life of the node, and so around that of the web server and the schedulers. */
  @Override
  public int getPhase() {
    return SwarmLifecycle.PHASE + 1;
  }
}
