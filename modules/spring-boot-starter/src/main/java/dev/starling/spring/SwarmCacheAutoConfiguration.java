package dev.starling.spring;

import dev.starling.erldist.input.TypedValues;
import dev.starling.spring.internal.caches.CachePostProcessor;
import dev.starling.spring.internal.caches.CacheSettings;
import dev.starling.spring.internal.settings.NodeEnabled;
import dev.starling.spring.internal.support.Transaction;
import dev.starling.spring.internal.support.TransactionWatch;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.transaction.TransactionExecutionListener;

/** Lets evictions from the application's local caches reach all its instances. */
@AutoConfiguration
@Conditional({NodeEnabled.class, SwarmCacheAutoConfiguration.Wanted.class})
@EnableConfigurationProperties(CacheProperties.class)
class SwarmCacheAutoConfiguration {
  @Bean
  static CachePostProcessor swarmCachePostProcessor(ApplicationContext context) {
    return new CachePostProcessor(context);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(TransactionExecutionListener.class)
  static class Transactions {
    /** Notes when each transaction begins. */
    @Bean
    static TransactionWatch swarmCacheTransactions() {
      return new TransactionWatch(Transaction::current);
    }
  }

  /** Lets a value that is no flag through, so that binding the property names the mistake. */
  static final class Wanted implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return by(context.getEnvironment());
    }

    static boolean by(Environment environment) {
      String value = Binder.get(environment).bind(CacheSettings.SWITCH, String.class).orElse("");
      return value != null && !value.isEmpty() && TypedValues.flag(value).orElse(true);
    }
  }
}
