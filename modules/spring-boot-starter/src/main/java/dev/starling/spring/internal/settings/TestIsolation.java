package dev.starling.spring.internal.settings;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;

/**
 * Makes the node of a test a swarm of its own, which commands at once. It then shares no name, port
 * or directory with other contexts that Spring has cached, and joins no swarm on the network.
 */
public final class TestIsolation {
  /** Turns the isolation off if false. */
  public static final String PROPERTY = "starling.test.isolated";

  private static final String SOURCE = "starlingTestIsolation";

  /** What only makes sense in a deployment. */
  private static final List<String> CLEARED =
      List.of(
          "voters",
          "quorum-size",
          "leases",
          "role",
          "listen",
          "epmd",
          "bases",
          "cookie-file",
          "rights-file",
          "data-directory",
          "tls.bundle",
          "tls.cert",
          "tls.key",
          "tls.ca",
          "tls.mode",
          "http.address");

  private TestIsolation() {}

  /** Overrides the files of the application, but not the properties of the test or of the JVM. */
  public static void apply(ConfigurableApplicationContext context) {
    ConfigurableEnvironment environment = context.getEnvironment();
    if (!environment.getProperty(PROPERTY, Boolean.class, true)) {
      return;
    }
    Map<String, Object> values = new HashMap<>();
    CLEARED.forEach(name -> values.put("starling." + name, ""));
    values.put("starling.name", "test-" + UUID.randomUUID() + "@127.0.0.1");
    values.put("starling.discovery.strategies", "none");
    values.put("starling.join-only", false);
    values.put("starling.dist-port", 0);
    MapPropertySource source = new MapPropertySource(SOURCE, values);
    MutablePropertySources sources = environment.getPropertySources();
    if (sources.contains(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME)) {
      sources.addAfter(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, source);
    } else {
      sources.addLast(source);
    }
  }

  public static boolean isActive(ConfigurableEnvironment environment) {
    return environment.getPropertySources().contains(SOURCE);
  }
}
