package dev.starling.testkit.links;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Priority;
import dev.starling.testkit.VirtualSwarm;
import org.junit.jupiter.api.Test;

/** Subscribers that must get critical values one by one, or in small batches. */
class CriticalBatchSizeTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1);

  private SwarmCore publisher() {
    return worldOf(swarm).requireProcess("a").core();
  }

  @Test
  void aNewMemberCountsWhileItsSubscriptionsAreAwaited() {
    swarm.add("a", "b");
    swarm.link("a", "b").rate(64_000).roundTrip(ofMillis(200));
    worldOf(swarm).start("a", "b");
    assertTrue(swarm.advanceUntil(() -> !swarm.node("a").monitor().all().isEmpty(), ofSeconds(30)));
    assertTrue(publisher().topics().batchBytes("t", Priority.CRITICAL) < 4_096);

    var unused = swarm.node("a").topic("t", Integer.class).publish(1, Priority.CRITICAL);

    assertEquals(0, publisher().topics().batchBytes("t", Priority.CRITICAL));
    swarm.advance(ofSeconds(2));
    assertEquals(16 << 10, publisher().topics().batchBytes("t", Priority.CRITICAL));
  }
}
