package dev.starling.spring;

import dev.starling.spring.internal.locks.SwarmLockProvider;
import dev.starling.swarm.Swarm;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Provides the locks of ShedLock if the application uses it without another provider.
 *
 * <p>Without a quorum, the start fails if a method has {@code SchedulerLock}, or a bean injects the
 * {@code LockProvider}. Leaves and observers use the voters of the others. The start warns if a
 * request that waits for an election could hold up other scheduled methods.
 */
@AutoConfiguration(after = SwarmAutoConfiguration.class)
@ConditionalOnClass(LockProvider.class)
@ConditionalOnBean(CommanderGate.class)
public class SwarmShedLockAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean
  LockProvider swarmLockProvider(Swarm swarm) {
    return new SwarmLockProvider(swarm);
  }
}
