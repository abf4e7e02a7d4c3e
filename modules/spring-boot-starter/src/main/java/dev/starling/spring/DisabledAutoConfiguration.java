package dev.starling.spring;

import dev.starling.spring.internal.jobs.CommanderOnlyPostProcessor;
import dev.starling.spring.internal.jobs.ThreadTerm;
import dev.starling.spring.internal.locks.LocalLockProvider;
import dev.starling.spring.internal.node.BuildNodes;
import dev.starling.spring.internal.node.NodeShutdown;
import dev.starling.spring.internal.node.Shutdown;
import dev.starling.spring.internal.node.SoloNode;
import dev.starling.spring.internal.settings.NodeEnabled;
import dev.starling.spring.internal.shards.LocalShards;
import dev.starling.spring.internal.shards.ShardOwners;
import dev.starling.spring.internal.support.BuildPhase;
import dev.starling.spring.internal.support.LocalTerm;
import dev.starling.spring.internal.topics.TopicListeners;
import dev.starling.swarm.Swarm;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/** Lets an application without a node run its jobs as if it were the only instance. */
// Last, so that no condition takes the solo node for a member of a swarm.
@AutoConfiguration(after = {SwarmActuatorAutoConfiguration.class, SwarmHttpAutoConfiguration.class})
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@Conditional(NodeEnabled.Not.class)
@Import(BuiltProperties.Recorder.class)
class DisabledAutoConfiguration {
  @Bean
  static BuildNodes starlingBuildNodes(ConfigurableEnvironment environment) {
    return new BuildNodes(environment);
  }

  @Bean
  static CommanderOnlyPostProcessor commanderOnlyPostProcessor(
      ObjectProvider<CommanderOnlyPostProcessor.Guard> guard) {
    return new CommanderOnlyPostProcessor(guard);
  }

  @Bean
  LocalTerm starlingEndlessTerm() {
    return new LocalTerm(LocalTerm.LOWEST);
  }

  @Bean
  CommanderOnlyPostProcessor.Guard starlingGuard(LocalTerm term) {
    return BuildPhase.isActive() ? call -> {} : call -> ThreadTerm.callIn(term, call.work());
  }

  @Bean
  NodeShutdown starlingNodeShutdown(ConfigurableApplicationContext context) {
    return new NodeShutdown(context, null, Shutdown.AFTER_TASKS);
  }

  @Bean
  SoloNode starlingSoloNode() {
    return new SoloNode();
  }

  @Bean(destroyMethod = "close")
  @Lazy
  @Conditional(NodeEnabled.SoloBean.class)
  @ConditionalOnMissingBean
  Swarm swarm(SoloNode node, ConfigurableEnvironment environment) {
    return node.start(environment);
  }

  @Bean
  TopicListeners starlingTopicListeners(ConfigurableApplicationContext context, SoloNode node) {
    return new TopicListeners(context, node::subscribe);
  }

  @Bean
  ShardOwners starlingShardOwners(ConfigurableApplicationContext context) {
    return new ShardOwners(context, LocalShards::whileOwner);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockProvider.class)
  static class Locks {
    @Bean
    @ConditionalOnMissingBean
    LockProvider localLockProvider() {
      return new LocalLockProvider();
    }
  }
}
