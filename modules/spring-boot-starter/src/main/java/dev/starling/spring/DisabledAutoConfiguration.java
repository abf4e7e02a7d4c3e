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
  LocalTerm starlingEndlessTerm() {
    return new LocalTerm(LocalTerm.LOWEST);
  }

  @Bean
  CommanderOnlyPostProcessor.Guard starlingGuard(LocalTerm term) {
    return call -> CommanderGate.callIn(term, call.work());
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
