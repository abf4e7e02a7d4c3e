package dev.starling.spring.internal.locks;

import dev.starling.spring.SwarmLock;
import dev.starling.spring.internal.support.BeanMethod;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.lang.annotation.Annotation;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Fails the start of an application that uses locks which its node would refuse at each call. A
 * library of locks that is merely on the class path is no use.
 */
public record QuorumCheck(Swarm swarm, ConfigurableListableBeanFactory beans)
    implements SmartInitializingSingleton {
  private static final String PROVIDER = "swarmLockProvider";

  /** A leaf or observer has none unless it has seen that the others lack voters. */
  static @Nullable String refusalOf(Swarm swarm) {
    return HostedNode.of(swarm).quorumRefusal();
  }

  @Override
  public void afterSingletonsInstantiated() {
    String refusal = refusalOf(swarm);
    if (refusal == null) {
      return;
    }
    refuseMethodsWith(SwarmLock.class, refusal);
    ClassLoader loader = beans.getBeanClassLoader();
    if (beans.containsBean(PROVIDER) && ClassUtils.isPresent(SchedulerCheck.SHEDLOCK, loader)) {
      Class<?> shedLock = ClassUtils.resolveClassName(SchedulerCheck.SHEDLOCK, loader);
      refuseMethodsWith(shedLock.asSubclass(Annotation.class), refusal);
    }
    for (String locks : List.of(PROVIDER, "swarmLockRegistry")) {
      String[] users = beans.getDependentBeans(locks);
      if (users.length > 0) {
        throw new IllegalStateException(
            "the bean %s uses %s, which needs a quorum: %s".formatted(users[0], locks, refusal));
      }
    }
  }

  private void refuseMethodsWith(Class<? extends Annotation> annotation, String refusal) {
    BeanMethod.forEachDeclared(
        beans,
        annotation,
        (type, method) -> {
          throw new IllegalStateException(
              "%s.%s has @%s, which needs a quorum: %s"
                  .formatted(
                      type.getName(), method.getName(), annotation.getSimpleName(), refusal));
        });
  }
}
