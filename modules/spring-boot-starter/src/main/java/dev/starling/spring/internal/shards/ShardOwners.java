package dev.starling.spring.internal.shards;

import dev.starling.core.api.ShardGroup;
import dev.starling.spring.ShardOwner;
import dev.starling.spring.internal.support.BeanMethod;
import dev.starling.spring.internal.support.Calls;
import dev.starling.spring.internal.support.MethodLifecycle;
import dev.starling.swarm.ShardTask;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.TaskTerm;
import java.util.HashSet;
import java.util.Set;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Runs the methods with {@link ShardOwner}. Has the last phase, so it starts last and stops first.
 */
public final class ShardOwners extends MethodLifecycle<ShardOwner> implements BeanNameAware {
  /** Decides which shards this instance owns. */
  public interface Groups {
    Subscription whileOwner(String name, int count, ShardTask task);
  }

  private final Groups groups;
  private final Set<String> used = new HashSet<>();
  private String ownName = "";

  public ShardOwners(ConfigurableApplicationContext context, Groups groups) {
    super(context, ShardOwner.class);
    this.groups = groups;
  }

  @Override
  public void setBeanName(String name) {
    ownName = name;
  }

  @Override
  protected void prepare(BeanMethod<ShardOwner> method) {
    Class<?>[] parameters = method.method().getParameterTypes();
    method.require(
        parameters.length == 2
            && ClassUtils.resolvePrimitiveIfNecessary(parameters[0]) == Integer.class
            && parameters[1] == TaskTerm.class,
        "needs the parameters (int shard, TaskTerm term)");
    int count = method.annotation().count();
    method.require(
        count >= 1 && count <= ShardGroup.MAX_COUNT,
        "its count is " + count + "; accepted: 1 to " + ShardGroup.MAX_COUNT);
    if (method.bean() instanceof ScopedObject) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0}.{1} has @ShardOwner, but its bean has a scope such as @RefreshScope. A refresh waits"
              + " until the method returns, and blocks all calls of the bean meanwhile. Move the"
              + " method to a singleton, and let it read its settings from the scoped bean",
          method.type().getName(),
          method.method().getName());
    }
    dependOn(method.beanName());
  }

  /**
   * Other lifecycle beans have the last phase by default, too. Within a phase, Spring orders only
   * those that depend on each other directly.
   */
  private void dependOn(String bean) {
    if (!bean.equals(ownName) && used.add(bean)) {
      beans.registerDependentBean(bean, ownName);
      for (String next : beans.getDependenciesForBean(bean)) {
        dependOn(next);
      }
    }
  }

  @Override
  protected Subscription open(BeanMethod<ShardOwner> method, Calls calls) {
    return groups.whileOwner(
        resolve(method.annotation().group()),
        method.annotation().count(),
        (shard, term) -> {
          if (calls.enter(term)) {
            // The first resource is closed last.
            term.closeAtEnd(() -> calls.leave(term));
            method.call(calls, shard, term);
          }
        });
  }
}
