package dev.starling.testkit.world;

import dev.starling.core.SwarmCore;
import dev.starling.core.port.Now;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.Mesh;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import dev.starling.swarm.internal.BuilderAccess;
import dev.starling.swarm.internal.ProductionAudit;
import dev.starling.swarm.internal.SwarmSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * What a {@link SwarmBuilder} means for a simulated process.
 *
 * @param seeds the nodes that it knows from the start
 * @param gossips whether it sends and hears heartbeats
 */
record NodeSetup(SwarmSettings settings, List<String> seeds, boolean gossips) {
  /**
   * Reads a builder.
   *
   * @throws IllegalArgumentException if it has a setting that cannot be simulated
   */
  static NodeSetup of(String node, SwarmBuilder builder) {
    SwarmSettings settings = BuilderAccess.settingsOf(builder);
    String name = settings.identity().name();
    if (name != null && !node.equals(name) && !node.startsWith(name + "@")) {
      throw new IllegalArgumentException(
          "name: " + name + " is not usable for the node that was added as " + node);
    }
    refuseIf(
        !settings.discovery().bases().isEmpty(),
        "bases",
        "name them as the hosts of the strategy epmd");
    refuseIf(settings.security().tls() != null, "tls", "leave it out; rights hold without it");
    refuseIf(settings.deployment().leases() != null, "leases", "use a quorum");
    refuseIf(
        settings.resources().listenerExecutor() != null,
        "listenerExecutor",
        "listeners run on the thread of the test");
    refuseIf(
        settings.storage().fsync() != Fsync.ALWAYS,
        "fsync " + settings.storage().fsync(),
        "use ALWAYS");

    List<String> seeds = new ArrayList<>();
    boolean gossips = false;
    for (DiscoveryStrategy strategy : settings.discovery().strategies()) {
      if (isGossip(strategy.name())) {
        gossips = true;
      } else {
        seeds.addAll(SeedHosts.of(node, strategy));
      }
    }
    for (SwarmSettings.NamedStrategy strategy : settings.discovery().namedStrategies()) {
      if (isGossip(strategy.name())) {
        gossips = true;
      } else {
        seeds.addAll(SeedHosts.of(strategy.options()));
      }
    }
    return new NodeSetup(settings, List.copyOf(seeds), gossips);
  }

  private static boolean isGossip(String strategy) {
    refuseIf(
        !Set.of("gossip", "epmd").contains(strategy),
        "discovery " + strategy,
        "use epmd or gossip");
    return strategy.equals("gossip");
  }

  private static void refuseIf(boolean isSet, String setting, String cure) {
    if (isSet) {
      throw new IllegalArgumentException(setting + ": the test kit cannot simulate this; " + cure);
    }
  }

  /** Simulated handshakes always succeed, so nodes that would refuse each other are an error. */
  void requireCookieOf(NodeSetup other) {
    String own = settings.security().cookie();
    String theirs = other.settings.security().cookie();
    refuseIf(
        own != null
            && theirs != null
            && !own.equals(theirs)
            && !own.equals(other.settings.security().formerCookie())
            && !theirs.equals(settings.security().formerCookie()),
        "a second cookie",
        "give all nodes the same, and separate them with swarmName or cut");
  }

  /** Without a strategy of its own, a node finds others as all nodes of its world do. */
  boolean hasStrategy() {
    return gossips || !seeds.isEmpty();
  }

  boolean completesMesh() {
    return settings.network().mesh() != Mesh.PARTIAL
        && !settings.identity().hidden()
        && !settings.identity().leaf();
  }

  /** Tells a core what a real node tells it at its start. */
  void begin(String node, SwarmCore core, Now now) {
    ProductionAudit.run(node, settings);
    if (!settings.deployment().grantsCarryData()) {
      core.locks().carryNoData(now);
    }
    if (completesMesh()) {
      core.connector().completeMesh();
    }
  }
}
