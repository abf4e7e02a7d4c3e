package dev.starling.spring.internal.settings;

import dev.starling.core.api.Quorum;
import dev.starling.discovery.kubernetes.KubernetesLeases;
import dev.starling.spring.SwarmProperties;
import dev.starling.swarm.SwarmBuilder;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;

/** Passes {@link SwarmProperties} to a builder, with the defaults that the application implies. */
public final class Settings {
  private Settings() {}

  /** An empty value counts as absent, so that a profile can take back a property. */
  public static boolean isSet(@Nullable Object value) {
    return value != null && !value.toString().isEmpty();
  }

  public static <T> void ifSet(@Nullable T value, Consumer<T> setting) {
    if (value != null && isSet(value)) {
      setting.accept(value);
    }
  }

  /** Returns what remains of a name in all its spellings. */
  public static String letters(Object name) {
    return name.toString().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
  }

  public static void apply(SwarmProperties properties, PodSettings pod, SwarmBuilder builder) {
    Environment environment = pod.environment();
    String application = environment.getProperty("spring.application.name", "");
    ifSet(name(properties, pod), builder::name);
    if (properties.cookie() != null) {
      // Also if it is empty: the node refuses that instead of using another secret.
      builder.cookie(properties.cookie());
    }
    ifSet(properties.cookieFile(), builder::cookieFile);
    ifSet(properties.voters(), voters -> builder.quorum(Quorum.majorityOf(voters)));
    ifSet(properties.listen(), builder::listen);
    ifSet(properties.dataDirectory(), builder::dataDirectory);
    ifSet(properties.swarm(), builder::swarmName);
    ifSet(properties.lease(), builder::lease);
    ifSet(properties.leaveTimeout(), builder::leaveTimeout);
    builder.distPort(properties.distPort()).joinOnly(properties.joinOnly());
    // Spring's own hook closes the node, after running scheduled methods have finished.
    builder.handOverOnShutdown(
        !environment.getProperty("spring.main.register-shutdown-hook", Boolean.class, true));
    if (properties.leases() != null) {
      KubernetesLeases leases = inCluster(leaseName(properties, application));
      builder.leases(leases);
      if (pod.discoversByLease()) {
        builder.discovery(new LeaseDiscovery(leases));
      }
    }
  }

  private static KubernetesLeases inCluster(String name) {
    try {
      return KubernetesLeases.inCluster(name);
    } catch (IllegalStateException e) {
      throw new IllegalStateException(
          "starling.leases=kubernetes works only in a pod with a service account: "
              + e.getMessage(),
          e);
    }
  }

  /** Returns the name of the node; empty for the default of the builder. */
  public static String name(SwarmProperties properties, PodSettings pod) {
    String name = properties.name();
    if (name == null || name.isEmpty()) {
      // Replaces the characters that a node name cannot have.
      name =
          pod.environment()
              .getProperty("spring.application.name", "")
              .strip()
              .replaceAll("[^!-~\\xa0-\\xff]+", "-");
    }
    return pod.namesByAddress() && !name.contains("@")
        ? (name.isEmpty() ? "starling" : name) + "@" + pod.address()
        : name;
  }

  public static String leaseName(SwarmProperties properties, String application) {
    String swarm = properties.swarm();
    return Stream.of(
            properties.leaseName(),
            forKubernetes(swarm == null ? "" : swarm),
            forKubernetes(application))
        .filter(Settings::isSet)
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("starling.leases: set starling.lease-name"));
  }

  private static String forKubernetes(String name) {
    return name.toLowerCase(Locale.ROOT)
        .replaceAll("[^a-z0-9.-]+", "-")
        .replaceAll("^[.-]+|[.-]+$", "");
  }
}
