package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Rights;
import dev.starling.testkit.support.RestrictedFleet;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
class FullBaseTest extends RestrictedFleet {
  private static final String LATE = "truck2@fleet";

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aRefusedLeafIsToldWhyDialsRarelyAndGetsTheNextPlace(boolean restricted, boolean listIsFull) {
    rights = restricted ? rights : Rights.ALL;
    start(A);
    SwarmCore base = worldOf(swarm).requireProcess(A).core();
    if (listIsFull) {
      base.monitor().places().limitLeaves(1);
    } else {
      base.sessions().limitLeaves(connected -> connected < 1 ? null : "too little heap");
    }
    start(TRUCK);
    for (String waiting : List.of(LATE, TRUCK)) {
      start(waiting);
      var connector = worldOf(swarm).requireProcess(waiting).core().connector();
      long before = connector.startedDials();
      swarm.advance(Duration.ofMinutes(5));
      long dials = connector.startedDials() - before;
      assertTrue(dials <= 11, dials + " dials");
      assertTrue(reports(waiting, "no-room"));
      assertTrue(reports(A, "no-room"));

      swarm.kill(waiting.equals(LATE) ? TRUCK : LATE);
      swarm.advance(Duration.ofSeconds(100));
      assertTrue(base.monitor().members().isReachable(waiting));
      assertFalse(reports(waiting, "no-room"));
      swarm.advance(Duration.ofMinutes(2));
      assertFalse(reports(A, "no-room"));
    }
  }
}
