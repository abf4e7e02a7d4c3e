package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.spring.internal.health.NodeHealth;
import dev.starling.spring.internal.health.QuorumMetrics;
import dev.starling.swarm.Swarm;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.actuate.autoconfigure.endpoint.PropertiesEndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.web.AdditionalPathsMapper;
import org.springframework.boot.actuate.endpoint.web.WebServerNamespace;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.health.actuate.endpoint.AdditionalHealthEndpointPath;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.boot.health.autoconfigure.actuate.endpoint.AvailabilityProbesAutoConfiguration;
import org.springframework.boot.health.autoconfigure.actuate.endpoint.HealthEndpointAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;

/** What the node adds to Actuator. {@code tests/spring} has the same with a web server. */
@Tag("slow")
class HealthTest {
  @RegisterExtension final Contexts contexts = new Contexts();

  @ImportAutoConfiguration({
    ApplicationAvailabilityAutoConfiguration.class,
    HealthContributorRegistryAutoConfiguration.class,
    HealthEndpointAutoConfiguration.class,
    AvailabilityProbesAutoConfiguration.class,
    SwarmAutoConfiguration.class,
    SwarmActuatorAutoConfiguration.class
  })
  static class Probes {}

  @Test
  void theHealthGroupsKeepWhatSpringSecurityAsksOfThem() {
    var context =
        contexts.start(
            "a",
            all -> all.register(Probes.class),
            "management.endpoint.health.probes.add-additional-paths=true",
            "management.endpoint.health.group.liveness.exclude=starling");
    List<String> paths =
        context
            .getBean(AdditionalPathsMapper.class)
            .getAdditionalPaths(EndpointId.of("health"), WebServerNamespace.SERVER);
    assertNotNull(paths);
    assertEquals(List.of("/livez", "/readyz"), paths.stream().sorted().toList());

    HealthEndpointGroups groups = context.getBean(HealthEndpointGroups.class);
    assertTrue(groups.get("readiness").isMember("starlingQuorum"));
    assertTrue(
        groups.get(AdditionalHealthEndpointPath.from("server:/readyz")).isMember("starlingQuorum"));
    assertFalse(groups.get("liveness").isMember("starling"), "the application excludes it");
  }

  @Test
  void enablingTheEndpointGrantsNoReset() {
    Map.of(
            "management.endpoint.starling.enabled=true", 403,
            "management.endpoints.enabled-by-default=true", 403,
            "management.endpoints.access.default=UNRESTRICTED", 409)
        .forEach((property, status) -> {
          try (var context =
              contexts.start(
                  "a",
                  all -> all.register(Probes.class),
                  "management.endpoints.web.exposure.include=starling",
                  property)) {
            assertEquals(
                Access.UNRESTRICTED,
                new PropertiesEndpointAccessResolver(context.getEnvironment())
                    .accessFor(EndpointId.of("starling"), Access.READ_ONLY));
            var answer = context.getBean(SwarmEndpoint.class).perform("reset-voters");
            assertEquals(status, answer.getStatus(), property);
          }
        });
  }

  private Swarm voter(String name) {
    return contexts
        .start(name, "starling.quorum-size=2", "starling.lease=500ms", "starling.leave-timeout=1s")
        .getBean(Swarm.class);
  }

  @Test
  @Tag("full")
  void anInstanceKeepsServingWithoutAMajority() throws InterruptedException {
    Swarm a = voter("a");
    Swarm b = voter("b");
    a.connect("b@127.0.0.1").toCompletableFuture().join();
    await("a commander", () -> a.topology().commander().isPresent());
    a.awaitReady(Duration.ofMinutes(1));

    b.close();
    await("no majority", () -> !a.readiness().isReady() && !a.topology().quorum().isMet());
    NodeHealth health = NodeHealth.ofQuorum(a, false);
    assertEquals("UP", health.status());
    assertEquals(false, health.details().get("majority"));
    assertEquals("OUT_OF_SERVICE", NodeHealth.ofQuorum(a, true).status());
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    new QuorumMetrics(a).bindTo(meters);
    assertEquals(0, meters.get("starling.quorum.met").gauge().value());

    var refusal = new SwarmEndpoint(a, true).perform("reset-voters");
    assertEquals(409, refusal.getStatus());
    assertTrue(String.valueOf(refusal.getBody()).contains("with starling.voters of 2 or more"));
    assertEquals(404, new SwarmEndpoint(a, true).perform("other").getStatus());
    a.close();
    assertEquals("OUT_OF_SERVICE", NodeHealth.ofQuorum(a, false).status());
  }
}
