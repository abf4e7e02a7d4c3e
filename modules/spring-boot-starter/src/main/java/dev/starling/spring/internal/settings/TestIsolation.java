package dev.starling.spring.internal.settings;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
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

  public static boolean isActive(Environment environment) {
    return environment instanceof ConfigurableEnvironment configurable
        && configurable.getPropertySources().contains(SOURCE);
  }

  /** Returns whether the test or the JVM sets a property. */
  public static boolean isOfTest(String name, Environment environment) {
    return first(name, sources(environment).takeWhile(each -> !isIsolation(each))).isPresent();
  }

  /** Returns whether the application has a value for a property, and the test has none. */
  public static boolean hides(String name, Environment environment) {
    return !isOfTest(name, environment)
        && first(name, sources(environment).filter(each -> !isIsolation(each)))
            .filter(property -> Settings.isSet(property.getValue()))
            .isPresent();
  }

  private static Stream<ConfigurationPropertySource> sources(Environment environment) {
    return StreamSupport.stream(ConfigurationPropertySources.get(environment).spliterator(), false);
  }

  private static boolean isIsolation(ConfigurationPropertySource source) {
    return source.getUnderlyingSource() instanceof PropertySource<?> named
        && named.getName().equals(SOURCE);
  }

  private static Optional<ConfigurationProperty> first(
      String name, Stream<ConfigurationPropertySource> sources) {
    ConfigurationPropertyName property = ConfigurationPropertyName.adapt(name, '.');
    return sources
        .flatMap(source -> Stream.ofNullable(source.getConfigurationProperty(property)))
        .findFirst();
  }
}
