package dev.starling.spring;

import dev.starling.spring.internal.locks.KeyOrder;
import dev.starling.spring.internal.locks.LockedMethod;
import dev.starling.spring.internal.locks.RegistryLock;
import dev.starling.spring.internal.locks.SwarmLockPostProcessor;
import dev.starling.spring.internal.node.SoloNode;
import dev.starling.spring.internal.support.KeyNames;
import dev.starling.spring.internal.support.TransactionWatch;
import dev.starling.swarm.Swarm;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.util.function.SingletonSupplier;

/**
 * Provides {@link SwarmLock}, and the {@code LockRegistry} of Spring Integration. Comes last, so
 * that the registry of another library stays in use.
 */
@AutoConfiguration
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
class SwarmLockAutoConfiguration {
  /**
   * Also comes with the node alone, as in a slice test, where the annotation must not be ignored.
   */
  @Configuration(proxyBeanMethods = false)
  static class Methods {
    @Bean
    static SwarmLockPostProcessor swarmLockPostProcessor(ConfigurableApplicationContext context) {
      return new SwarmLockPostProcessor(
          context.getBeanFactory(), SingletonSupplier.<Swarm>of(() -> SoloNode.nodeOf(context)));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(TransactionExecutionListener.class)
    static class Transactions {
      @Bean
      static TransactionWatch swarmLockTransactions() {
        return new TransactionWatch(LockedMethod::handleTransaction);
      }
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockRegistry.class)
  static class Integration {
    @Bean
    @ConditionalOnMissingBean
    @SuppressWarnings("rawtypes") // With Spring Boot 3, the interface has no type parameter.
    LockRegistry swarmLockRegistry(ConfigurableApplicationContext context) {
      SingletonSupplier<Swarm> swarm = SingletonSupplier.<Swarm>of(() -> SoloNode.nodeOf(context));
      return key -> {
        KeyOrder.check(key);
        return RegistryLock.of(swarm.obtain(), KeyNames.ofLock(key));
      };
    }
  }
}
