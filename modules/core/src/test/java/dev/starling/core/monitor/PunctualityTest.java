package dev.starling.core.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.port.Now;
import dev.starling.core.problem.Problems;
import java.util.List;
import org.junit.jupiter.api.Test;

class PunctualityTest {
  private static final long MILLI = 1_000_000;

  private final Problems problems = new Problems();
  private final Punctuality punctuality =
      new Punctuality(HealthConfig.DEFAULT, problems, node -> false);

  private static Now at(long millis) {
    return new Now(millis * MILLI, millis);
  }

  private List<String> codes() {
    return problems.all().stream().map(Problem::code).toList();
  }

  @Test
  void messagesThatKeepWaitingMakeANodeSlowUntilThatEnds() {
    for (long start : List.of(0L, 100_000L)) {
      punctuality.handleInputWaited(at(start + 400), 400 * MILLI);
      assertFalse(punctuality.isLagging());

      for (int second = 2; second <= 8; second++) {
        punctuality.handleInputWaited(at(start + second * 1_000L), 1_000 * MILLI);
      }
      assertTrue(punctuality.isSlow());
      assertEquals(List.of("timers-late"), codes());

      punctuality.handleTimer(at(start + 20_000));
      assertFalse(punctuality.isLagging());
      assertEquals(List.of(), codes());
    }
  }

  @Test
  void onePauseOfTheProcessCountsOnce() {
    var unused = punctuality.expectTimer(at(0), 100 * MILLI);
    punctuality.handleInput(at(3_000));

    punctuality.handleInputWaited(at(3_100), 3_100 * MILLI);

    assertTrue(punctuality.isLagging());
    assertFalse(punctuality.isSlow());
  }
}
