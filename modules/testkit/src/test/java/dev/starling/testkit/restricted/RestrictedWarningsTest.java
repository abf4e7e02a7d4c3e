package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.testkit.support.RestrictedFleet;
import org.junit.jupiter.api.Test;

/** What a restricted leaf tells its operator while its base is replaced. */
class RestrictedWarningsTest extends RestrictedFleet {
  @Test
  void onlyALastingLackOfBasesIsAProblem() {
    start(A);
    start(
        TRUCK,
        A,
        it -> it.pingInterval(ofMinutes(1)).suspectAfter(ofMinutes(3)).downAfter(ofMinutes(9)));
    for (int i = 0; i < 2; i++) {
      swarm.advance(ofMinutes(3));
      swarm.leave(A);
      swarm.start(A);
      assertFalse(swarm.advanceUntil(() -> reports("quorum"), ofMinutes(1)));
      swarm.leave(A);
      assertTrue(swarm.advanceUntil(() -> reports("quorum"), ofSeconds(11)));
      swarm.start(A);
    }
  }

  @Test
  void theAdviceFitsASingleBaseThatWasRestored() {
    start(A, TRUCK);
    worldOf(swarm).disks().save(A);
    for (String value : new String[] {"first", "second"}) {
      put(A, "limits", "k", value);
      settle();
      swarm.kill(A);
      worldOf(swarm).startFromSavedDisk(A);
      assertTrue(swarm.advanceUntil(() -> told().contains("removals wait"), ofMinutes(1)));
      assertTrue(told().contains("starling restore"), told());
      settle();
      assertFalse(reports("feed-stalled"));
    }
  }

  private String told() {
    return swarm.node(TRUCK).problems().toString();
  }
}
