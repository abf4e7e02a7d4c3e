package dev.starling.erldist.connection.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

/** An hour beside a path that comes and goes, in virtual time. */
class PathTrialTest {
  private static final long SECOND = 1_000_000_000;

  private final PathTrial trial = new PathTrial();
  private long second;
  private int probes;

  private int returnsInAnHour(LongPredicate works, double loss) {
    Random random = new Random(1);
    int returns = 0;
    for (long end = second + 3_600; second < end; second += trial.pauseSteps()) {
      probes++;
      long tookNanos = random.nextDouble() < loss ? SECOND : 0;
      if (!works.test(second) || !trial.handleOpened(second * SECOND, tookNanos)) {
        trial.handleMissed(second * SECOND, 30);
      } else if (trial.isSteady()) {
        returns++;
        trial.handleReturned();
        while (works.test(second) && second < end) {
          second++;
        }
        trial.handleLeft(second * SECOND);
      }
    }
    return returns;
  }

  @Test
  void anAbsentPathCostsTwoProbesAMinute() {
    assertEquals(0, returnsInAnHour(time -> false, 0));
    assertTrue(probes <= 122, probes + " probes");
  }

  @Test
  void aLossyPathIsNotTaken() {
    assertEquals(0, returnsInAnHour(time -> true, 0.5));
  }

  @Test
  void aFadingPathIsGivenUpUntilItHasBeenAway() {
    for (int round = 0; round < 2; round++) {
      int returns = returnsInAnHour(time -> time % 47 < 30, 0);
      assertTrue(returns >= 1 && returns <= 2, returns + " returns");
      returnsInAnHour(time -> false, 0);
    }
  }

  @Test
  void eachLongStayIsUsed() {
    assertEquals(6, returnsInAnHour(time -> time % 600 < 400, 0));
  }

  @Test
  void failedHandshakesBecomeRare() {
    for (int i = 0; i < 40; i++) {
      trial.handleNotResumed();
    }
    assertEquals(512, trial.pauseSteps());
  }

  @Test
  void aRadioIsMuchSlowerThanWifiButNotThanAnotherRadio() {
    trial.handleOpened(0, SECOND / 2);
    trial.handleOpened(SECOND, SECOND / 5);
    assertTrue(trial.isMuchSlowerThan(SECOND / 100));
    assertFalse(trial.isMuchSlowerThan(SECOND / 10));
  }
}
