package dev.starling.swarm.internal;

import dev.starling.core.SwarmCore;
import dev.starling.core.port.Now;
import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.node.ErlNode;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import dev.starling.swarm.internal.loop.CoreLoop;
import dev.starling.swarm.internal.loop.InputQueue;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the results of discovery strategies to the core. A strategy may report a node under a name
 * that differs from its own, for example with an address instead of a host name. The node is then
 * dialed again under its own name.
 */
final class DiscoveryReports implements DiscoveryRunner.Reports {
  private static final int MAX_NAMES = 1_024;

  /** Longer than the maximum interval between two dials of the reported name. */
  private static final Duration OWN_NAME_HOLDS = Duration.ofMinutes(3);

  private final ErlNode node;
  private final CoreLoop loop;

  /** The strategies by the node names that they reported. */
  private final Map<String, DiscoveryStrategy> strategies =
      Collections.synchronizedMap(new BoundedMap<>(MAX_NAMES, true));

  DiscoveryReports(ErlNode node, CoreLoop loop) {
    this.node = node;
    this.loop = loop;
  }

  @Override
  public void found(
      DiscoveryStrategy strategy,
      String found,
      Duration holds,
      @Nullable InetAddress sourceAddress) {
    NodeName parsed;
    try {
      parsed = NodeName.parse(found);
    } catch (IllegalArgumentException e) {
      failed(strategy.name(), Causes.describe(e));
      return;
    }
    strategies.put(found, strategy);
    if (sourceAddress != null && Addresses.literal(parsed.host()) == null) {
      node.suggestAddress(found, sourceAddress);
    }
    loop.input(
        new Sightings(
            new Sighting(
                strategy.name(), strategy.maxCandidates(), found, holds, sourceAddress != null)));
  }

  private record Sighting(
      String strategy, int maxCandidates, String node, Duration holds, boolean heard) {}

  /** Each node of a large swarm finds all others. Reports that wait together are one input. */
  private static final class Sightings implements BiConsumer<SwarmCore, Now>, InputQueue.Mergeable {
    private final List<Sighting> all = new ArrayList<>(1);

    Sightings(Sighting first) {
      all.add(first);
    }

    @Override
    public boolean merge(Object next) {
      return next instanceof Sightings more && all.addAll(more.all);
    }

    @Override
    public void accept(SwarmCore core, Now now) {
      for (Sighting each : all) {
        core.connector()
            .handleDiscovered(now, each.strategy, each.maxCandidates, each.node, each.holds);
        if (each.heard) {
          core.connector().handleHeard(now, each.node);
        }
      }
    }
  }

  @Override
  public void succeeded(String strategy) {
    loop.input((core, now) -> core.discovery().handleSucceeded(now, strategy));
  }

  @Override
  public void searching(String strategy) {
    loop.input((core, now) -> core.discovery().handleSearching(strategy));
  }

  @Override
  public void answered(String strategy) {
    loop.input((core, _) -> core.discovery().handleAnswered(strategy));
  }

  @Override
  public void listsMembers(DiscoveryStrategy strategy) {
    String name = strategy.name();
    loop.input((core, now) -> core.connector().addList(name));
  }

  @Override
  public void failed(String strategy, String detail) {
    loop.input((core, now) -> core.discovery().handleFailed(now, strategy, detail));
  }

  /**
   * Dials the nodes that were found at the address of a reported name, under their own names.
   * Ignores names that no strategy reported, because a user who connects explicitly means exactly
   * that node, and names of members, which are known to be correct.
   *
   * @param reported the reported name, under which no node answers
   * @param nodesThere the names of the nodes at that address
   * @return whether one of them is the reported node, which may be this node
   */
  boolean dialUnderOwnName(String reported, List<String> nodesThere) {
    DiscoveryStrategy strategy = strategies.get(reported);
    if (strategy == null
        || loop.nodes().stream().anyMatch(member -> member.node().equals(reported))) {
      return false;
    }
    boolean isFound = false;
    for (String other : nodesThere) {
      if (other.equals(node.name())) {
        isFound = true;
      } else if (NodeName.isValid(other)) {
        found(strategy, other, OWN_NAME_HOLDS, Addresses.literal(NodeName.parse(reported).host()));
        isFound = true;
      }
    }
    return isFound;
  }
}
