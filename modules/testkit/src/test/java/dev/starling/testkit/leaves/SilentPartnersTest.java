package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static dev.starling.testkit.support.DurableFleet.A;
import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.message.FeedMessage;
import dev.starling.testkit.support.RestrictedFleet;
import dev.starling.testkit.world.LeaseServer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Partners that are in reach, and neither refuse nor answer. */
@Tag("slow")
class SilentPartnersTest extends RestrictedFleet {
  @Test
  void aBaseThatIgnoresWritesIsAProblemInSpiteOfReconnections() {
    start(A);
    start(TRUCK, A, it -> {});
    settle();
    AtomicBoolean drops = new AtomicBoolean();
    worldOf(swarm)
        .requireProcess(TRUCK)
        .lose((to, message) -> drops.get() && message instanceof FeedMessage.Writes);
    for (int round = 0; round < 2; round++) {
      drops.set(true);
      put(TRUCK, "own", "k", "v" + round);
      for (int minutes = 0; minutes < 35; minutes += 7) {
        assertFalse(reports("feed-stalled"));
        worldOf(swarm).reset(TRUCK, A);
        swarm.advance(ofMinutes(7));
      }
      assertTrue(reports("feed-stalled"));
      drops.set(false);
      worldOf(swarm).reset(TRUCK, A);
      assertTrue(swarm.advanceUntil(() -> !reports("feed-stalled"), ofMinutes(60)));
      settle();
      assertMap(Map.of("k", "v" + round), "own", A);
    }
  }

  @Test
  void aLeaseStoreThatIgnoresItsTimeoutIsAProblem() {
    LeaseServer server = new LeaseServer(worldOf(swarm), 1);
    worldOf(swarm).setLeases(server);
    swarm.add("app");
    swarm.start("app");
    settle();
    for (int round = 0; round < 2; round++) {
      assertEquals(List.of(), swarm.node("app").problems());
      server.hold("app");
      settle();
      assertEquals(
          List.of("lease-store"),
          swarm.node("app").problems().stream().map(Problem::subject).toList());
      assertTrue(swarm.node("app").readiness().isReady());
      server.release("app");
      settle();
      assertTrue(swarm.node("app").topology().commander().isPresent());
    }
  }
}
