package dev.starling.spring;

import dev.starling.server.metrics.SwarmMetrics;
import dev.starling.spring.internal.health.Boot3Health;
import dev.starling.spring.internal.health.NodeHealth;
import dev.starling.spring.internal.health.ProbeGroups;
import dev.starling.spring.internal.health.QuorumMetrics;
import dev.starling.swarm.Swarm;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroupsPostProcessor;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/** Adds the node to Actuator: health indicators, metrics, and the endpoint {@code starling}. */
// By name, because Spring warns of a class that is missing, as it is without Actuator.
@AutoConfiguration(
    after = SwarmAutoConfiguration.class,
    afterName = {
      "org.springframework.boot.health.autoconfigure.actuate.endpoint"
          + ".AvailabilityProbesAutoConfiguration",
      "org.springframework.boot.actuate.autoconfigure.availability"
          + ".AvailabilityProbesAutoConfiguration"
    })
@ConditionalOnBean(Swarm.class)
public class SwarmActuatorAutoConfiguration {
  /** Health of the node. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  @ConditionalOnEnabledHealthIndicator(NodeHealth.LOOP)
  static class HealthConfiguration {
    @Bean(NodeHealth.LOOP + "HealthIndicator")
    HealthIndicator starlingHealthIndicator(Swarm swarm) {
      return () -> health(NodeHealth.ofLoop(swarm));
    }

    @Bean(NodeHealth.QUORUM + "HealthIndicator")
    HealthIndicator starlingQuorumHealthIndicator(Swarm swarm, Environment environment) {
      boolean needsMajority = NodeHealth.needsMajority(environment);
      return () -> health(NodeHealth.ofQuorum(swarm, needsMajority));
    }

    private static Health health(NodeHealth node) {
      return Health.status(node.status()).withDetails(node.details()).build();
    }

    @Bean
    static HealthEndpointGroupsPostProcessor starlingHealthGroups(Environment environment) {
      return groups -> (HealthEndpointGroups) ProbeGroups.extend(groups, groups::get, environment);
    }
  }

  /** The same for Spring Boot 3. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = Boot3Health.PACKAGE + "HealthIndicator")
  @Import(Boot3Health.class)
  static class Boot3HealthConfiguration {}

  /** Metrics of the node, if the application has the module {@code starling-server}. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass({MeterBinder.class, SwarmMetrics.class})
  static class MetricsConfiguration {
    @Bean
    @ConditionalOnMissingBean
    SwarmMetrics swarmMetrics(Swarm swarm) {
      return new SwarmMetrics(swarm);
    }
  }

  /** Without that module, the few that show a lost majority. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  @ConditionalOnMissingClass("dev.starling.server.metrics.SwarmMetrics")
  static class QuorumMetricsConfiguration {
    @Bean
    MeterBinder starlingQuorumMetrics(Swarm swarm) {
      return new QuorumMetrics(swarm);
    }
  }

  /** The endpoint {@code /actuator/starling}. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass({Endpoint.class, ConditionalOnAvailableEndpoint.class})
  static class EndpointConfiguration {
    @Bean
    @ConditionalOnAvailableEndpoint(SwarmEndpoint.class)
    SwarmEndpoint swarmEndpoint(Swarm swarm, Environment environment) {
      return new SwarmEndpoint(swarm, SwarmEndpoint.isWriteGranted(environment));
    }
  }
}
