package dev.starling.discovery.provider;

import dev.starling.discovery.epmd.Epmd;
import dev.starling.discovery.internal.Options;
import dev.starling.swarm.discovery.DiscoveryProvider;
import java.util.Map;
import java.util.Set;

/** Creates {@link Epmd} from command line options. */
public final class EpmdProvider implements DiscoveryProvider {
  /** For {@link java.util.ServiceLoader}. */
  public EpmdProvider() {}

  @Override
  public String name() {
    return Options.EPMD;
  }

  @Override
  public Set<String> options() {
    return Set.of(Options.HOSTS);
  }

  @Override
  public Epmd create(Map<String, String> options) {
    return Epmd.hosts(new StrategyOptions(options).words(Options.HOSTS));
  }
}
