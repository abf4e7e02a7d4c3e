package dev.starling.discovery.dns;

import dev.starling.discovery.Poller;
import dev.starling.discovery.StrategyOptions;
import dev.starling.discovery.internal.Basename;
import dev.starling.swarm.discovery.DiscoveryProvider;
import java.util.Map;
import java.util.Set;

/** Creates {@link Dns} from command line options. */
public final class DnsProvider implements DiscoveryProvider {
  /** For {@link java.util.ServiceLoader}. */
  public DnsProvider() {}

  @Override
  public String name() {
    return Dns.NAME;
  }

  @Override
  public Set<String> options() {
    return Set.of(DnsQuery.OPTION, Basename.OPTION, NameServers.OPTION, Poller.INTERVAL_OPTION);
  }

  @Override
  public Dns create(Map<String, String> options) {
    StrategyOptions given = new StrategyOptions(options);
    Dns.Builder builder = Dns.builder().pollInterval(given.pollInterval());
    given.words(DnsQuery.OPTION).forEach(builder::query);
    given.ifPresent(Basename.OPTION, builder::nodeBasename);
    given.ifPresent(NameServers.OPTION, builder::resolver);
    return builder.build();
  }
}
