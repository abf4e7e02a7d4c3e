package dev.starling.discovery.epmd;

import dev.starling.discovery.StrategyOptions;
import dev.starling.swarm.discovery.DiscoveryProvider;
import java.util.Map;
import java.util.Set;

/** Creates {@link Epmd} from command line options. */
public final class EpmdProvider implements DiscoveryProvider {
  /** For {@link java.util.ServiceLoader}. */
  public EpmdProvider() {}

  @Override
  public String name() {
    return Epmd.NAME;
  }

  @Override
  public Set<String> options() {
    return Set.of(Epmd.HOSTS);
  }

  @Override
  public Epmd create(Map<String, String> options) {
    return Epmd.hosts(new StrategyOptions(options).words(Epmd.HOSTS));
  }
}
