package dev.starling.spring.internal.settings;

import dev.starling.swarm.internal.SwarmSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The defaults in Kubernetes, where multicast does not reach other pods and their host names do not
 * resolve. A node is named by the address of its pod, and finds the others through the lease.
 */
public record PodSettings(Environment environment, DiscoverySettings discovery) {
  /** Returns whether a name without a host gets the address of the pod. */
  boolean namesByAddress() {
    boolean listsPods =
        discovery.uses("kubernetes")
            && !Boolean.parseBoolean(discovery.values().get("use-dns-names"));
    // A certificate names a host, and not the changing address of a pod.
    return (isSet("leases") || listsPods)
        && !value("name").contains("@")
        && Stream.of("tls.bundle", "tls.cert").noneMatch(this::isSet);
  }

  /** Returns whether the lease takes the place of the default strategy. */
  public boolean discoversByLease() {
    return isSet("leases") && namesByAddress() && !choosesStrategies();
  }

  private boolean choosesStrategies() {
    return Binder.get(environment)
        .bind("starling.discovery.strategies", Bindable.listOf(String.class))
        .isBound();
  }

  String address() {
    String given = environment.getProperty("POD_IP", "").strip();
    if (!given.isEmpty()) {
      return given;
    }
    String advice = "; set the variable POD_IP from the field status.podIP, or starling.name";
    try {
      // Kubernetes lists the pod under its host name in /etc/hosts.
      InetAddress own = InetAddress.getLocalHost();
      if (own.isLoopbackAddress()) {
        throw new IllegalArgumentException("the host name of this pod is loopback" + advice);
      }
      return own.getHostAddress();
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("the address of this pod is not known" + advice, e);
    }
  }

  /**
   * Refuses a pod that would be a swarm of its own although nobody has chosen that.
   *
   * @param settings with those of customizers
   */
  public void requireDiscovery(SwarmSettings settings) {
    SwarmSettings.Discovery found = settings.discovery();
    boolean hasOnlyTheDefault =
        found.bases().isEmpty() && found.strategies().size() + found.namedStrategies().size() == 1;
    if (isPod()
        && hasOnlyTheDefault
        && settings.deployment().leases() == null
        && !choosesStrategies()) {
      throw new IllegalStateException(
          "this is a pod of Kubernetes, where the default discovery by multicast finds no other"
              + " instance, so each would have its own data and run the jobs; set"
              + " starling.discovery.strategies to kubernetes or dns, or set"
              + " starling.leases=kubernetes. For a single instance, set"
              + " starling.discovery.strategies=none");
    }
  }

  private boolean isPod() {
    return environment.containsProperty("KUBERNETES_SERVICE_HOST");
  }

  /** Returns why the instances will not find each other, if this is a pod. */
  public Optional<String> warning() {
    if (isPod() && isSet("leases") && !namesByAddress() && !value("name").contains("@")) {
      return Optional.of(
          "other pods cannot resolve the host name of this one; set starling.name to NAME@HOST,"
              + " with a host that its certificate names");
    }
    return Optional.empty();
  }

  private boolean isSet(String property) {
    return !value(property).isEmpty();
  }

  private String value(String property) {
    return Binder.get(environment).bind("starling." + property, String.class).orElse("");
  }
}
