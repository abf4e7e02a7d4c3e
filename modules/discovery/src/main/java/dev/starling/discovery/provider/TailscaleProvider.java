package dev.starling.discovery.provider;

import dev.starling.discovery.Poller;
import dev.starling.discovery.internal.Basename;
import dev.starling.discovery.internal.Options;
import dev.starling.discovery.tailscale.Tailscale;
import dev.starling.swarm.discovery.DiscoveryProvider;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/** Creates {@link Tailscale} from command line options. */
public final class TailscaleProvider implements DiscoveryProvider {
  private static final String CLI = "tailscale-cli";
  private static final String TAGS = "tag-filter";
  private static final String DNS_NAMES = "use-dns-names";

  /** Has no command line flag; raw topologies accept it. */
  private static final String SOCKET = "socket";

  /** For {@link java.util.ServiceLoader}. */
  public TailscaleProvider() {}

  @Override
  public String name() {
    return Options.TAILSCALE;
  }

  @Override
  public Set<String> options() {
    return Set.of(CLI, TAGS, Basename.OPTION, DNS_NAMES, SOCKET, Poller.INTERVAL_OPTION);
  }

  @Override
  public Tailscale create(Map<String, String> given) {
    StrategyOptions options = new StrategyOptions(given);
    Tailscale.Builder builder = Tailscale.builder();
    options.ifPresent(CLI, builder::cli);
    options.words(TAGS).forEach(builder::tagFilter);
    options.ifPresent(Basename.OPTION, builder::nodeBasename);
    options.ifPresent(SOCKET, path -> builder.socket(Path.of(path)));
    return builder
        .useDnsNames(options.flag(DNS_NAMES))
        .pollInterval(options.pollInterval())
        .build();
  }
}
