package dev.starling.spring;

import dev.starling.server.metrics.SwarmMetrics;
import dev.starling.swarm.Swarm;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroup;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroupsPostProcessor;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the node to Actuator: health indicators, metrics, and the endpoint {@code starling}. */
// By name, because Spring warns of a class that is missing, as it is without Actuator.
@AutoConfiguration(
    after = SwarmAutoConfiguration.class,
    afterName =
        "org.springframework.boot.health.autoconfigure.actuate.endpoint"
            + ".AvailabilityProbesAutoConfiguration")
@ConditionalOnBean(Swarm.class)
public class SwarmActuatorAutoConfiguration {
  private static final String LOOP = "starling";
  private static final String QUORUM = "starlingQuorum";

  /** Health of the node. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  @ConditionalOnEnabledHealthIndicator(LOOP)
  static class HealthConfiguration {
    @Bean(LOOP + "HealthIndicator")
    HealthIndicator starlingHealthIndicator(Swarm swarm) {
      return new LoopHealthIndicator(swarm);
    }

    @Bean(QUORUM + "HealthIndicator")
    HealthIndicator starlingQuorumHealthIndicator(Swarm swarm) {
      return new QuorumHealthIndicator(swarm);
    }

    /** A restart cannot bring back a quorum, but it helps a node whose event loop is stalled. */
    @Bean
    static HealthEndpointGroupsPostProcessor starlingHealthGroups() {
      return groups -> {
        Map<String, HealthEndpointGroup> all = new HashMap<>();
        groups.getNames().forEach(name -> all.put(name, groups.get(name)));
        all.computeIfPresent("liveness", (name, group) -> new LargerGroup(group, Set.of(LOOP)));
        all.computeIfPresent(
            "readiness", (name, group) -> new LargerGroup(group, Set.of(LOOP, QUORUM)));
        return HealthEndpointGroups.of(groups.getPrimary(), all);
      };
    }
  }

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

  /** The endpoint {@code /actuator/starling}. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass({Endpoint.class, ConditionalOnAvailableEndpoint.class})
  static class EndpointConfiguration {
    @Bean
    @ConditionalOnAvailableEndpoint(SwarmEndpoint.class)
    SwarmEndpoint swarmEndpoint(Swarm swarm) {
      return new SwarmEndpoint(swarm);
    }
  }
}
