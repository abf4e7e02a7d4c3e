package dev.starling.testkit.members;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.message.OverlayMessage;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A lock carries its data through a change of the voters. */
class NewVotersTest {
  private static final List<String> KEEPERS = List.of("a", "b");

  private final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));

  private SharedMap<String, String> map(String node) {
    return swarm.node(node).map("m", String.class, String.class);
  }

  @Test
  void aMajorityOfNewVotersDoesNotHideWhatTheOldOnesHave() throws InterruptedException {
    swarm.add("a", "b", "c", "d", "e");
    swarm.start("a", "b", "c");
    swarm.advance(ofSeconds(15));
    swarm.start("d", "e");
    swarm.advance(ofSeconds(15));
    Duration until = swarm.elapsed().plusSeconds(4);
    for (String node : KEEPERS) {
      worldOf(swarm)
          .requireProcess(node)
          .lose((to, message) ->
              message instanceof OverlayMessage
                  && !KEEPERS.contains(to)
                  && swarm.elapsed().compareTo(until) < 0);
    }
    // What a connection has lost is sent again only on the next one.
    worldOf(swarm).eventQueue().after(ofSeconds(4).toNanos(), () -> worldOf(swarm).reset("a", "c"));
    Lease lease = swarm.node("b").lock("n").acquire(ofSeconds(30));
    map("b").put("last", "b").toCompletableFuture().join();
    lease.close();
    swarm.node("a").topology().setVoters(5).toCompletableFuture().join();
    swarm.advance(Duration.ofMillis(500));

    assertTrue(swarm.node("c").lock("n").acquire(ofSeconds(30)).isCurrent());

    assertEquals(Optional.of("b"), map("c").get("last"));
  }
}
