package dev.starling.testkit.locks;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.LeaseServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The owner of a shard falls silent. The next one must not wait for data that cannot come. */
class SilentOwnerTest {
  private static final Duration LEASE = ofSeconds(2);

  private final List<String> owners = new ArrayList<>();

  /**
   * The first node commands, the second one owns the shard, and then the first one waits for it.
   */
  private void start(VirtualSwarm swarm, String... nodes) {
    worldOf(swarm).setLease(LEASE);
    for (String node : nodes) {
      swarm.add(node);
      swarm.start(node);
      swarm.advance(Duration.ofMillis(300));
    }
    swarm.advance(ofSeconds(15));
    for (String node : List.of("b", "a")) {
      swarm.node(node).singleton("s", term -> owners.add(node));
      swarm.advance(ofSeconds(5));
    }
    assertEquals("a", swarm.node("b").topology().commander().orElseThrow().node());
    assertEquals(List.of("b"), owners);
  }

  private void assertNextOwnerWithinTwoLeases(VirtualSwarm swarm) {
    swarm.stop("b");
    assertTrue(swarm.advanceUntil(() -> owners.size() > 1, LEASE.multipliedBy(2)));
    assertEquals(List.of("b", "a"), owners);
  }

  @Test
  void withALeaseStoreNoMajorityNeedsToBeLeft() {
    VirtualSwarm swarm = new VirtualSwarm(1, true);
    worldOf(swarm).setLeases(new LeaseServer(worldOf(swarm), 1));
    start(swarm, "a", "b");

    assertNextOwnerWithinTwoLeases(swarm);
  }

  @Test
  void anEmptySeatDelaysNobody() {
    VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(5));
    start(swarm, "a", "b", "c", "d", "e");
    swarm.leave("e");
    swarm.advance(ofSeconds(5));
    assertEquals(4, worldOf(swarm).requireProcess("a").core().topology().voterNames().size());

    assertNextOwnerWithinTwoLeases(swarm);
  }
}
