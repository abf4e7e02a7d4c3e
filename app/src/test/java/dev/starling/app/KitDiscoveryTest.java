package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.discovery.epmd.Epmd;
import dev.starling.discovery.gossip.Gossip;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The test kit understands the strategies of the discovery module, on which it does not depend. */
class KitDiscoveryTest {
  @Test
  void simulatesSeedHostsAndGossip() {
    VirtualSwarm swarm = new VirtualSwarm(1);
    swarm.add("base@hq", "spare@hq", "truck@field");
    swarm.configure("spare@hq", node -> node.discovery(Gossip.defaults()));
    swarm.configure("truck@field", node -> node.name("truck").discovery(Epmd.hosts("base@hq")));
    swarm.nodes().forEach(swarm::start);

    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, Duration.ofMinutes(1)));
  }
}
