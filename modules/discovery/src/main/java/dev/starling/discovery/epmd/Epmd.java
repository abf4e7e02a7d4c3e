package dev.starling.discovery.epmd;

import dev.starling.discovery.Poller;
import dev.starling.discovery.internal.Options;
import dev.starling.erldist.connection.NodeName;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Connects to a fixed list of nodes. The port of each node is looked up in the EPMD of its host.
 * The swarm retries nodes that cannot be reached for as long as it runs. Immutable; can be started
 * any number of times.
 *
 * <pre>{@code
 * Swarm.builder().discovery(Epmd.hosts("a@10.0.0.1", "b@10.0.0.2")).start();
 * }</pre>
 */
public final class Epmd implements DiscoveryStrategy {
  /** Maximum number of nodes in a list. */
  public static final int MAX_HOSTS = Poller.MAX_NAMES;

  private static final Poller.Timing TIMING =
      new Poller.Timing(
          Poller.Timing.DEFAULT_INTERVAL, Duration.ofSeconds(5), DiscoveryContext.FOREVER);

  private final Set<String> nodes;

  private Epmd(Collection<String> nodes) {
    Set<String> distinct = new LinkedHashSet<>(nodes);
    for (String node : distinct) {
      if (!NodeName.isValid(node)) {
        throw refused(node);
      }
    }
    if (distinct.isEmpty()) {
      throw refused("");
    }
    if (distinct.size() > MAX_HOSTS) {
      throw Options.invalidValue(
          Options.HOSTS, distinct.size() + " names", "a list of at most " + MAX_HOSTS);
    }
    this.nodes = distinct;
  }

  private static IllegalArgumentException refused(String node) {
    return Options.invalidValue(
        Options.HOSTS, node, "a list of full node names such as a@10.0.0.1,b@10.0.0.2");
  }

  /**
   * Connects to these nodes. The list may include this node, so that all nodes can have the same
   * list.
   *
   * @param nodes full node names, such as {@code a@10.0.0.1} or {@code a@fd00::1}
   * @throws IllegalArgumentException if a name is invalid, there is no name, or there are more than
   *     {@value #MAX_HOSTS}
   */
  public static Epmd hosts(String... nodes) {
    return new Epmd(List.of(nodes));
  }

  /** Same as {@link #hosts(String...)}. */
  public static Epmd hosts(Collection<String> nodes) {
    return new Epmd(nodes);
  }

  /** Returns the nodes, in no particular order. */
  public Set<String> nodes() {
    return Set.copyOf(nodes);
  }

  @Override
  public String name() {
    return Options.EPMD;
  }

  /** Reports the nodes repeatedly, in case there were too many candidates the first time. */
  @Override
  public Running start(DiscoveryContext context) {
    return Poller.start(Options.EPMD, TIMING, context, nodes::forEach);
  }
}
