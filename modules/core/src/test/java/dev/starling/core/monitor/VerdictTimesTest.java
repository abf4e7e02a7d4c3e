package dev.starling.core.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.config.HealthConfig;
import dev.starling.core.port.Now;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What puts off the verdicts on a silent member, with the numbers of the manual. */
class VerdictTimesTest {
  private static final long SECOND = 1_000_000_000;
  private static final Now START = new Now(0, 0);

  private final Deadlines usual = new Deadlines(HealthConfig.DEFAULT);
  private final Silence silence = new Silence(START, usual);

  private void assertVerdictsAt(double suspectSecond, double downSecond) {
    assertEquals(suspectSecond, silence.untilSuspectNanos(0) / 1e9);
    assertEquals(downSecond, silence.untilDownNanos(0) / 1e9);
  }

  @ParameterizedTest
  @CsvSource({"0.5, 5, 30", "4, 14, 48", "30, 92, 204", "1000, 92, 204"})
  void aCrowdStretchesTheIntervalToThirtySecondsAtMost(double factor, int suspect, int down) {
    silence.setPace(usual.stretched(factor));
    assertVerdictsAt(suspect, down);
  }

  @Test
  void theNextPingTrafficAndOwnDelaysMoveBothVerdicts() {
    silence.awaitPing(START, SECOND, false);
    assertVerdictsAt(5.5, 30.5);
    assertEquals(Silence.Traffic.CONTINUED, silence.takeTraffic(new Now(3 * SECOND, 0), SECOND));
    assertVerdictsAt(7, 32);
    silence.excuse(10 * SECOND);
    assertVerdictsAt(17, 42);
  }

  @Test
  void slowRelaysPutOffDownUntilTheNextSign() {
    silence.allowForRelays(50 * SECOND);
    silence.allowForRelays(0);
    assertVerdictsAt(5, 50);
    silence.end(START, true);
    assertVerdictsAt(5, 30);
  }
}
