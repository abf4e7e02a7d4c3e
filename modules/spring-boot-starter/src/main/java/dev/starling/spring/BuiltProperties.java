package dev.starling.spring;

import dev.starling.spring.internal.caches.CacheSettings;
import dev.starling.spring.internal.health.NodeHealth;
import dev.starling.spring.internal.settings.HttpAddress;
import dev.starling.spring.internal.settings.NodeEnabled;
import dev.starling.spring.internal.support.BuildPhase;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/**
 * Warns of properties that come too late. Spring's AOT processing evaluates all conditions in the
 * build, so a property that decides about a bean has no effect at the start.
 *
 * <p>The processing adds this bean with the decisions of the build. It compares them before any
 * other bean exists, because the wrong beans may keep the application from starting.
 */
final class BuiltProperties implements BeanFactoryPostProcessor {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");
  private static final String ENDPOINT =
      "access to the endpoint starling (management.endpoint.starling.access,"
          + " management.endpoints.web.exposure.include)";

  private Map<String, Boolean> built = Map.of();

  /** Called by the generated code. */
  public void setBuilt(Map<String, Boolean> built) {
    this.built = built;
  }

  /** Returns for each property that decides about a bean whether it is on. */
  static Map<String, Boolean> decisions(Environment environment) {
    Map<String, Boolean> decisions = new TreeMap<>();
    boolean enabled = NodeEnabled.isEnabled(environment);
    decisions.put(NodeEnabled.ENABLED, enabled);
    if (!enabled) {
      decisions.put(NodeEnabled.SOLO_BEAN, NodeEnabled.hasSoloBean(environment));
      return decisions;
    }
    decisions.put(CacheSettings.SWITCH, SwarmCacheAutoConfiguration.Wanted.by(environment));
    decisions.put(HttpAddress.PROPERTY, HttpAddress.of(environment).isPresent());
    if (ClassUtils.isPresent(
        "org.springframework.boot.actuate.autoconfigure.endpoint.condition"
            + ".ConditionalOnAvailableEndpoint",
        BuiltProperties.class.getClassLoader())) {
      decisions.put(NodeHealth.ENABLED, NodeHealth.isEnabled(environment));
      decisions.put(ENDPOINT, EndpointProbe.matches(environment));
    }
    return decisions;
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    if (!AotDetector.useGeneratedArtifacts() || BuildPhase.isActive()) {
      return;
    }
    Environment environment = beans.getBean("environment", Environment.class);
    Map<String, Boolean> present = decisions(environment);
    if (HttpAddress.of(environment).orElse("").isEmpty()) {
      present.remove(HttpAddress.PROPERTY); // With or without the bean, nothing is served.
    }
    present.forEach((name, isOn) -> {
      if (!built.getOrDefault(name, isOn).equals(isOn)) {
        LOG.log(System.Logger.Level.WARNING, warning(name, isOn));
      }
    });
  }

  private static String warning(String name, boolean isOn) {
    String built = isOn ? "off" : "on";
    return ("%s is %s, but it was %s during Spring's AOT processing, and so stays %s. Build the"
            + " application with the value that it has here: give it or its profile to process-aot"
            + " (Maven) or processAot (Gradle). Or start without spring.aot.enabled")
        .formatted(name, isOn ? "on" : "off", built, built);
  }

  /** Lets Spring Boot evaluate its own rules for access and exposure. */
  @ConditionalOnAvailableEndpoint(SwarmEndpoint.class)
  private static final class EndpointProbe {
    static boolean matches(Environment environment) {
      DefaultListableBeanFactory scratch = new DefaultListableBeanFactory();
      new AnnotatedBeanDefinitionReader(scratch, environment)
          .registerBean(EndpointProbe.class, "probe");
      return scratch.containsBeanDefinition("probe");
    }
  }

  /** Adds the bean during AOT processing. */
  static final class Recorder implements ImportBeanDefinitionRegistrar {
    private final Environment environment;

    Recorder(Environment environment) {
      this.environment = environment;
    }

    @Override
    public void registerBeanDefinitions(
        AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
      if (BuildPhase.isAotProcessing()) {
        RootBeanDefinition definition = new RootBeanDefinition(BuiltProperties.class);
        definition.getPropertyValues().add("built", decisions(environment));
        registry.registerBeanDefinition("starlingBuiltProperties", definition);
      }
    }
  }
}
