package dev.starling.discovery.provider;

import dev.starling.discovery.Poller;
import dev.starling.discovery.epmd.LocalEpmd;
import dev.starling.discovery.internal.Options;
import dev.starling.swarm.discovery.DiscoveryProvider;
import java.util.Map;
import java.util.Set;

/** Creates {@link LocalEpmd} from command line options. */
public final class LocalEpmdProvider implements DiscoveryProvider {
  /** For {@link java.util.ServiceLoader}. */
  public LocalEpmdProvider() {}

  @Override
  public String name() {
    return Options.LOCAL_EPMD;
  }

  @Override
  public Set<String> options() {
    return Set.of(Poller.INTERVAL_OPTION);
  }

  @Override
  public LocalEpmd create(Map<String, String> options) {
    return LocalEpmd.every(new StrategyOptions(options).pollInterval());
  }
}
