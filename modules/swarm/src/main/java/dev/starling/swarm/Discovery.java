package dev.starling.swarm;

import dev.starling.swarm.discovery.DiscoveryProvider;
import dev.starling.swarm.internal.host.Providers;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lists the discovery strategies on the class path or module path. The module {@code
 * starling-discovery} provides them; applications can add their own as a {@link DiscoveryProvider}.
 */
public final class Discovery {
  private Discovery() {}

  /** Returns whether there is any strategy. */
  public static boolean available() {
    return !strategies().isEmpty();
  }

  /**
   * Returns the names of all strategies, for {@link SwarmBuilder#discovery(String, java.util.Map)}.
   */
  public static Set<String> strategies() {
    Set<String> names = new TreeSet<>();
    for (DiscoveryProvider provider : Providers.all()) {
      names.add(provider.name());
    }
    return names;
  }
}
