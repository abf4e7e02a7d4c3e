package dev.starling.testkit.world;

import dev.starling.core.config.OverlayConfig;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.outbox.OutboxLimits;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The hosts of a {@link World} that are configured with a {@link SwarmBuilder}. */
final class NodeSetups {
  /** A real node takes a share of the heap, on which a simulation must not depend. */
  private static final long BUFFER_BYTES = 2L << 30;

  private final World world;
  private final Map<String, Consumer<SwarmBuilder>> changes = new HashMap<>();
  private final Map<String, NodeSetup> accepted = new HashMap<>();
  boolean choseQuorum = true;

  NodeSetups(World world) {
    this.world = world;
  }

  /** Adds to the settings of a host. If they are refused, the earlier ones stay. */
  void add(String host, Consumer<SwarmBuilder> change) {
    Consumer<SwarmBuilder> all = changes.getOrDefault(host, builder -> {}).andThen(change);
    NodeSetup setup = build(host, all);
    accepted.forEach((otherHost, other) -> {
      if (!otherHost.equals(host)) {
        setup.requireCookieOf(other);
      }
    });
    changes.put(host, all);
    accepted.put(host, setup);
  }

  /** Returns the setup of a process that starts now; null if its host has none. */
  @Nullable NodeSetup forStart(String host) {
    Consumer<SwarmBuilder> all = changes.get(host);
    return all == null ? null : build(host, all);
  }

  OutboxLimits outboxLimits(String host, OutboxLimits ofWorld) {
    NodeSetup setup = accepted.get(host);
    return setup == null
        ? ofWorld
        : ofWorld.withLimit(setup.settings().messaging().outboxLimitBytes());
  }

  boolean hasDisk(String host) {
    NodeSetup setup = accepted.get(host);
    return setup != null && setup.settings().storage().dataDirectory() != null;
  }

  private NodeSetup build(String host, Consumer<SwarmBuilder> change) {
    TopologyConfig topology = world.topologyConfig(host);
    SwarmBuilder builder =
        Swarm.builder()
            .role(topology.role())
            .pacing(world.pacing())
            .rights(world.rights())
            .hidden(world.isHidden(host))
            .bufferMemory(BUFFER_BYTES)
            .storeMemory(OverlayConfig.DEFAULT.memory().limitBytes());
    // The default is no choice.
    if (choseQuorum || !topology.quorum().equals(TopologyConfig.DEFAULT.quorum())) {
      builder.quorum(topology.quorum());
    }
    change.accept(builder);
    return NodeSetup.of(world.nodeOn(host), builder);
  }
}
