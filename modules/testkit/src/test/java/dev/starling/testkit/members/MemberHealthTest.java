package dev.starling.testkit.members;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SwarmEvent;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.CoreInput;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rare histories of the list of members, which the health checker judges, too. */
class MemberHealthTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true);

  @Test
  void sharedPingsDelayOnlyTheVerdictOfTheGreaterNameByATenth() {
    swarm.add("a", "b");
    for (String node : swarm.nodes()) {
      swarm.configure(
          node,
          it -> it.pingInterval(ofSeconds(5)).suspectAfter(ofSeconds(15)).downAfter(ofSeconds(25)));
    }
    swarm.start("a", "b");
    List<Long> atA = millisUntilSuspect("a", "b");
    List<Long> atB = millisUntilSuspect("b", "a");
    swarm.advance(ofMillis(9_814));
    // Short outages lengthen the last round trip, so that b begins to follow the pings of a.
    interrupt(3_128, 616);
    interrupt(7_393, 4_263);
    interrupt(30_000, 0);
    assertEquals(17_500, atA.get(0).doubleValue(), 50);
    assertEquals(18_000, atB.get(0).doubleValue(), 50);
  }

  @Test
  @Tag("full")
  void leavesThatGreetEachOtherLateDoNotStayListedAsConnected() {
    swarm.add("base");
    for (int i = 0; i < 12; i++) {
      swarm.add("truck" + i);
      swarm.configure("truck" + i, it -> it.leaf(true));
    }
    String[] all = swarm.nodes().toArray(String[]::new);
    swarm.channel(all).rate(64_000);
    swarm.start(all);
    swarm.advance(ofSeconds(200));
    for (String node : all) {
      for (NodeHealth peer : swarm.node(node).monitor().all()) {
        assertFalse(
            peer.connected()
                && !worldOf(swarm).requireProcess(node).connectedTo().contains(peer.node()),
            node + " lists " + peer);
      }
    }
  }

  @Test
  void oneChangeOfRightsReconnectsSeveralPeers() {
    swarm.add("a@x", "b@x", "c@x");
    swarm.start("a@x", "b@x", "c@x");
    swarm.advance(ofSeconds(10));
    for (String others : List.of("send", "all")) {
      Rights next = Rights.parse("a@x all\nb@x " + others + "\nc@x " + others);
      worldOf(swarm)
          .requireProcess("a@x")
          .input(
              CoreInput.of(CoreInput.Kind.WRITE, "a@x"),
              (core, now) -> core.sessions().handleRights(next));
      assertTrue(worldOf(swarm).requireProcess("a@x").connectedTo().isEmpty());
      swarm.advance(ofSeconds(10));
      assertTrue(swarm.isFullyConnected());
    }
  }

  private void interrupt(long cutMillis, long healedMillis) {
    swarm.cut("a", "b");
    swarm.advance(ofMillis(cutMillis));
    swarm.heal("a", "b");
    swarm.advance(ofMillis(healedMillis));
  }

  /** Collects how long {@code peer} has been silent each time that {@code node} suspects it. */
  private List<Long> millisUntilSuspect(String node, String peer) {
    List<Long> millis = new ArrayList<>();
    var monitor = swarm.node(node).monitor();
    monitor.subscribe(event -> {
      if (event instanceof SwarmEvent.StatusChange change && change.to() == NodeStatus.SUSPECT) {
        long seenMillis = monitor.health(peer).orElseThrow().lastSeenMillis();
        millis.add(change.atMillis() - seenMillis);
      }
    });
    return millis;
  }
}
