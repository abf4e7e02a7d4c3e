package dev.starling.discovery.provider;

import dev.starling.discovery.Poller;
import dev.starling.discovery.dns.Dns;
import dev.starling.discovery.internal.Basename;
import dev.starling.discovery.internal.Options;
import dev.starling.swarm.discovery.DiscoveryProvider;
import java.util.Map;
import java.util.Set;

/** Creates {@link Dns} from command line options. */
public final class DnsProvider implements DiscoveryProvider {
  /** For {@link java.util.ServiceLoader}. */
  public DnsProvider() {}

  @Override
  public String name() {
    return Options.DNS;
  }

  @Override
  public Set<String> options() {
    return Set.of(Options.QUERY, Basename.OPTION, Options.RESOLVER, Poller.INTERVAL_OPTION);
  }

  @Override
  public Dns create(Map<String, String> options) {
    StrategyOptions given = new StrategyOptions(options);
    Dns.Builder builder = Dns.builder().pollInterval(given.pollInterval());
    given.words(Options.QUERY).forEach(builder::query);
    given.ifPresent(Basename.OPTION, builder::nodeBasename);
    given.ifPresent(Options.RESOLVER, builder::resolver);
    return builder.build();
  }
}
