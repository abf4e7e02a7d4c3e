package dev.starling.discovery.provider;

import dev.starling.discovery.Poller;
import dev.starling.discovery.internal.Basename;
import dev.starling.discovery.internal.Options;
import dev.starling.discovery.kubernetes.Kubernetes;
import dev.starling.swarm.discovery.DiscoveryProvider;
import java.util.Map;
import java.util.Set;

/** Creates {@link Kubernetes} from command line options. */
public final class KubernetesProvider implements DiscoveryProvider {
  private static final String RESOLVER = "resolver";
  private static final String DNS_NAMES = "use-dns-names";

  /** This option and the next one have no command line flag; raw topologies accept them. */
  private static final String NAMESPACE = "namespace";

  private static final String CLUSTER_DOMAIN = "cluster-domain";

  /** For {@link java.util.ServiceLoader}. */
  public KubernetesProvider() {}

  @Override
  public String name() {
    return Options.KUBERNETES;
  }

  @Override
  public Set<String> options() {
    return Set.of(
        Options.QUERY,
        Basename.OPTION,
        RESOLVER,
        DNS_NAMES,
        NAMESPACE,
        CLUSTER_DOMAIN,
        Poller.INTERVAL_OPTION);
  }

  @Override
  public Kubernetes create(Map<String, String> given) {
    StrategyOptions options = new StrategyOptions(given);
    Kubernetes.Builder builder = Kubernetes.builder();
    options.words(Options.QUERY).forEach(builder::query);
    options.ifPresent(Basename.OPTION, builder::nodeBasename);
    options.ifPresent(RESOLVER, builder::resolver);
    options.ifPresent(NAMESPACE, builder::namespace);
    options.ifPresent(CLUSTER_DOMAIN, builder::clusterDomain);
    return builder
        .useDnsNames(options.flag(DNS_NAMES))
        .pollInterval(options.pollInterval())
        .build();
  }
}
