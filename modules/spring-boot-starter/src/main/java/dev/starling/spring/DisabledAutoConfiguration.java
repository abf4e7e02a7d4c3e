package dev.starling.spring;

import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/** Lets an application without a node run its jobs as if it were the only instance. */
@AutoConfiguration
@Conditional(NodeEnabled.Not.class)
class DisabledAutoConfiguration {
  @Bean
  static CommanderOnlyPostProcessor commanderOnlyPostProcessor(
      ObjectProvider<CommanderOnlyPostProcessor.Guard> guard) {
    return new CommanderOnlyPostProcessor(guard);
  }

  @Bean
  EndlessTerm starlingEndlessTerm() {
    return new EndlessTerm();
  }

  @Bean
  CommanderOnlyPostProcessor.Guard starlingGuard(EndlessTerm term) {
    return (job, work) -> CommanderGate.callIn(term, work);
  }

  @Bean
  TopicListeners starlingTopicListeners(ConfigurableApplicationContext context) {
    return new TopicListeners(context, null);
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
