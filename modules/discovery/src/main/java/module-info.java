import dev.starling.discovery.provider.DnsProvider;
import dev.starling.discovery.provider.EpmdProvider;
import dev.starling.discovery.provider.GossipProvider;
import dev.starling.discovery.provider.KubernetesProvider;
import dev.starling.discovery.provider.LocalEpmdProvider;
import dev.starling.discovery.provider.TailscaleProvider;
import dev.starling.swarm.discovery.DiscoveryProvider;
import org.jspecify.annotations.NullMarked;

/** Strategies for finding the other nodes of a swarm. */
@NullMarked
module dev.starling.discovery {
  requires transitive dev.starling.swarm;
  requires dev.starling.erldist;
  requires io.netty.codec;
  requires io.netty.codec.dns;
  requires io.netty.codec.http;
  requires io.netty.resolver.dns;
  requires java.naming;
  requires java.net.http;
  requires static transitive org.jspecify;
  requires tools.jackson.core;

  exports dev.starling.discovery;
  exports dev.starling.discovery.dns;
  exports dev.starling.discovery.epmd;
  exports dev.starling.discovery.gossip;
  exports dev.starling.discovery.kubernetes;
  exports dev.starling.discovery.tailscale;

  provides DiscoveryProvider with
      DnsProvider,
      EpmdProvider,
      GossipProvider,
      KubernetesProvider,
      LocalEpmdProvider,
      TailscaleProvider;
}
