package dev.starling.spring;

import dev.starling.core.api.Quorum;
import dev.starling.discovery.kubernetes.KubernetesLeases;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Starts a node, publishes its events, and runs {@link CommanderOnly} methods. */
@AutoConfiguration
@ConditionalOnBooleanProperty(name = "starling.enabled", matchIfMissing = true)
@EnableConfigurationProperties(SwarmProperties.class)
public class SwarmAutoConfiguration {
  @Bean(destroyMethod = "close")
  @ConditionalOnMissingBean
  Swarm swarm(
      SwarmProperties properties,
      Environment environment,
      ObjectProvider<SwarmBuilderCustomizer> customizers) {
    SwarmBuilder builder = Swarm.builder();
    String name =
        properties.name() == null
            ? environment.getProperty("spring.application.name")
            : properties.name();
    if (name != null) {
      builder.name(name);
    }
    if (properties.cookie() != null) {
      builder.cookie(properties.cookie());
    }
    if (properties.cookieFile() != null) {
      builder.cookieFile(properties.cookieFile());
    }
    if (properties.voters() != null) {
      builder.quorum(Quorum.majorityOf(properties.voters()));
    }
    if (properties.listen() != null) {
      builder.listen(properties.listen());
    }
    if (properties.dataDirectory() != null) {
      builder.dataDirectory(properties.dataDirectory());
    }
    builder.distPort(properties.distPort());
    configureDeployment(builder, properties, environment);
    SwarmProperties.Discovery discovery = properties.discovery();
    discovery.strategies().forEach(each -> builder.discovery(each, discovery.options()));
    customizers.orderedStream().forEach(each -> each.customize(builder));
    return builder.start();
  }

  private static void configureDeployment(
      SwarmBuilder builder, SwarmProperties properties, Environment environment) {
    Optional.ofNullable(properties.swarm()).ifPresent(builder::swarmName);
    Optional.ofNullable(properties.lease()).ifPresent(builder::lease);
    Optional.ofNullable(properties.leaveTimeout()).ifPresent(builder::leaveTimeout);
    builder.joinOnly(properties.joinOnly());
    // Spring's own hook closes the node, after running scheduled methods have finished.
    builder.handOverOnShutdown(
        !environment.getProperty("spring.main.register-shutdown-hook", Boolean.class, true));
    if (properties.leases() != null) {
      String name =
          Stream.of(
                  properties.leaseName(),
                  properties.swarm(),
                  environment.getProperty("spring.application.name"))
              .filter(Objects::nonNull)
              .findFirst()
              .orElseThrow(
                  () -> new IllegalArgumentException("starling.leases: set starling.lease-name"));
      builder.leases(KubernetesLeases.inCluster(name));
    }
  }

  @Bean
  SwarmLifecycle swarmLifecycle(
      Swarm swarm, ApplicationEventPublisher publisher, CommanderGate gate) {
    return new SwarmLifecycle(swarm, publisher, gate);
  }

  @Bean
  CommanderGate commanderGate() {
    return new CommanderGate();
  }

  @Bean
  static CommanderOnlyPostProcessor commanderOnlyPostProcessor(ObjectProvider<CommanderGate> gate) {
    return new CommanderOnlyPostProcessor(gate);
  }
}
