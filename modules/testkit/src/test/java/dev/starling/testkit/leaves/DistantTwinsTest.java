package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static dev.starling.testkit.support.DurableFleet.A;
import static dev.starling.testkit.support.DurableFleet.B;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.slice.Slices;
import dev.starling.testkit.support.RestrictedFleet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leaves of one name at different bases. */
@Tag("full")
class DistantTwinsTest extends RestrictedFleet {
  private static final String CLONE = "truck-clone";

  private boolean tellsOfTwins(String base) {
    return swarm.node(base).problems().stream()
        .anyMatch(it -> it.subject().equals("twin of " + TRUCK));
  }

  private long creationAt(String base) {
    NodeHealth truck = swarm.node(base).monitor().health(TRUCK).orElseThrow();
    assertTrue(truck.connected());
    return truck.creation();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bothBasesReportTwinsAndKeepThem(boolean inSlices) {
    if (inSlices) {
      worldOf(swarm).setSlices(new Slices(0, 1));
    }
    start(A, B);
    start(TRUCK, A, it -> {});
    worldOf(swarm).addTwin(CLONE, TRUCK);
    settle();
    for (int round = 0; round < 2; round++) {
      start(CLONE, B, it -> {});
      swarm.advance(ofSeconds(5));
      List<Long> processes = List.of(creationAt(A), creationAt(B));
      swarm.advance(ofSeconds(25));
      assertTrue(tellsOfTwins(A) && tellsOfTwins(B));
      assertFalse(swarm.advanceUntil(() -> !tellsOfTwins(A) || !tellsOfTwins(B), ofMinutes(3)));
      assertEquals(processes, List.of(creationAt(A), creationAt(B)));
      swarm.cutPower(CLONE);
      swarm.advance(ofSeconds(150));
      assertFalse(tellsOfTwins(A) || tellsOfTwins(B));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 60})
  void aTruckThatRestartsAtAnotherBaseIsNoTwin(int pingSeconds) {
    start(A, B);
    for (int boot = 0; boot < 6; boot++) {
      start(
          TRUCK,
          boot % 2 == 0 ? A : B,
          it ->
              it.pingInterval(ofSeconds(pingSeconds))
                  .suspectAfter(ofSeconds(3L * pingSeconds))
                  .downAfter(ofSeconds(9L * pingSeconds)));
      assertFalse(
          swarm.advanceUntil(
              () -> tellsOfTwins(A) || tellsOfTwins(B),
              ofSeconds((boot < 4 ? 2L : 10L) * pingSeconds)));
      swarm.cutPower(TRUCK);
    }
  }
}
