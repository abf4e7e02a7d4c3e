package dev.starling.spring;

import dev.starling.core.api.Token;
import dev.starling.swarm.CommanderTerm;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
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

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockProvider.class)
  static class Locks {
    @Bean
    @ConditionalOnMissingBean
    LockProvider localLockProvider() {
      return new LocalLockProvider();
    }
  }

  /** Lasts as long as the context. Its token is lower than that of any real commander. */
  static final class EndlessTerm implements CommanderTerm, AutoCloseable {
    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();
    private volatile boolean closed;

    @Override
    public Token token() {
      return new Token(0, 0, "nonode@nohost");
    }

    @Override
    public boolean isCurrent() {
      return !closed;
    }

    @Override
    public Duration remaining() {
      return closed ? Duration.ZERO : Duration.ofDays(1);
    }

    @Override
    public <T extends AutoCloseable> T closeAtEnd(T resource) {
      resources.push(resource);
      return resource;
    }

    @Override
    public void close() throws Exception {
      closed = true;
      for (AutoCloseable resource : resources) {
        resource.close();
      }
    }
  }
}
