package dev.starling.core.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the monitor ignores the slow first round-trip times of a starting process. */
class FirstRttTest {
  private static final String B = "b@127.0.0.1";

  private final MonitorBench bench = new MonitorBench();

  @Test
  void fastFirstAnswerCounts() {
    bench.joinSilent(B);

    answerAfterMillis(49);

    assertEquals(List.of(49L), rttMillis());
  }

  @Test
  void slowFirstAnswersAreIgnored() {
    bench.joinSilent(B);

    answerAfterMillis(300, 700 + 50, 950 + 2);

    assertEquals(List.of(2L), rttMillis());
  }

  @Test
  void slowAnswerAfterThreeSecondsShowsASlowLink() {
    bench.joinSilent(B);

    answerAfterMillis(100, 1_001, 1_001, 1_001);

    assertEquals(List.of(103L), rttMillis());
  }

  @Test
  void laterSlowAnswersCount() {
    bench.joinSilent(B);
    answerAfterMillis(2, 998 + 300);

    assertEquals(List.of(2L, 300L), rttMillis());
  }

  private void answerAfterMillis(long... pauses) {
    for (long millis : pauses) {
      bench.advance(Duration.ofMillis(millis));
      bench.answer(B);
    }
  }

  private List<Long> rttMillis() {
    return Arrays.stream(bench.health(B).rtt().historyNanos())
        .mapToObj(nanos -> nanos / 1_000_000)
        .toList();
  }
}
