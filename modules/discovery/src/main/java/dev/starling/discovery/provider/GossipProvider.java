package dev.starling.discovery.provider;

import dev.starling.discovery.gossip.Gossip;
import dev.starling.discovery.internal.Options;
import dev.starling.erldist.input.TypedValues;
import dev.starling.swarm.discovery.DiscoveryProvider;
import java.util.Map;
import java.util.Set;

/** Creates {@link Gossip} from command line options. */
public final class GossipProvider implements DiscoveryProvider {
  private static final String PORT = "gossip-port";
  private static final String MULTICAST_ADDRESS = "multicast-addr";
  private static final String MULTICAST_TTL = "multicast-ttl";
  private static final String MULTICAST_INTERFACE = "multicast-if";
  private static final String BROADCAST_ONLY = "broadcast-only";
  private static final String SECRET = "gossip-secret";
  private static final String AUTHENTICATED = "authenticated-gossip";

  /** For {@link java.util.ServiceLoader}. */
  public GossipProvider() {}

  @Override
  public String name() {
    return Options.GOSSIP;
  }

  @Override
  public Set<String> options() {
    return Set.of(
        PORT,
        MULTICAST_ADDRESS,
        MULTICAST_TTL,
        MULTICAST_INTERFACE,
        BROADCAST_ONLY,
        SECRET,
        AUTHENTICATED);
  }

  @Override
  public Gossip create(Map<String, String> given) {
    StrategyOptions options = new StrategyOptions(given);
    Gossip.Builder builder = Gossip.builder();
    options.ifPresent(PORT, port -> builder.port(number(PORT, port, "a port from 1 to 65535")));
    options.ifPresent(MULTICAST_ADDRESS, builder::multicastAddress);
    options.ifPresent(
        MULTICAST_TTL,
        ttl -> builder.multicastTtl(number(MULTICAST_TTL, ttl, "a number from 0 to 255")));
    options.ifPresent(MULTICAST_INTERFACE, builder::networkInterface);
    options.ifPresent(SECRET, builder::secret);
    builder.authenticated(options.flag(AUTHENTICATED));
    return builder.broadcastOnly(options.flag(BROADCAST_ONLY)).build();
  }

  private static int number(String option, String value, String accepted) {
    return TypedValues.whole(value, 0, Integer.MAX_VALUE)
        .orElseThrow(() -> Options.invalidValue(option, value, accepted));
  }
}
