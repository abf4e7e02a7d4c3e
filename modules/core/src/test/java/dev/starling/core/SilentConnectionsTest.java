package dev.starling.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Dials beside connections that do not answer. */
class SilentConnectionsTest {
  private static final String B = "b@127.0.0.1";
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration SUSPECT_AFTER = Duration.ofSeconds(5);

  private final CoreBench bench = new CoreBench();

  private void redialed(String node) {
    bench.input((core, now) -> core.connector().redials().handleRedialed(now, node, false));
  }

  @Test
  void aNodeIsDialedAgainUntilItAnswers() {
    bench.join(B, 1);
    bench.advanceWithAnswers(Duration.ofSeconds(20), B);
    assertEquals(List.of(), bench.redials);

    bench.advance(SUSPECT_AFTER.multipliedBy(2));
    assertEquals(List.of(B), bench.redials, "one dial at a time");
    redialed(B);
    bench.advance(SECOND);
    assertEquals(List.of(B, B), bench.redials);

    redialed(B);
    bench.pong(B);
    bench.advanceWithAnswers(SUSPECT_AFTER, B);
    assertEquals(List.of(B, B), bench.redials);
    assertEquals(List.of(), bench.disconnects);
  }

  @Test
  void manySilentNodesTakeTurns() {
    for (int i = 0; i < 20; i++) {
      bench.join("n" + i + "@127.0.0.1", 1);
      bench.pong("n" + i + "@127.0.0.1");
    }
    bench.advance(SUSPECT_AFTER);
    assertEquals(8, bench.redials.size());

    for (int i = 0; i < 12; i++) {
      redialed(bench.redials.get(i));
      bench.advance(SECOND);
    }

    assertEquals(20, bench.redials.size());
    assertEquals(20, Set.copyOf(bench.redials).size());
  }

  @Test
  void connectionsThatKeepStallingAtOnceAreAProblemThatNamesTheCure() {
    stall(3, Duration.ofMinutes(1));
    assertEquals(List.of(), bench.core.problems().all(), "each worked for a while");
    stall(2, Duration.ZERO);
    assertEquals(List.of(), bench.core.problems().all());

    stall(1, Duration.ZERO);

    Problem problem = bench.core.problems().all().get(0);
    assertEquals("stalls", problem.code());
    assertTrue(problem.text().contains("lower the MTU"));
    bench.join(B, 1);
    bench.advanceWithAnswers(Duration.ofMinutes(2), B);
    assertEquals(List.of(), bench.core.problems().all());
  }

  @Test
  void newSocketsThatBringNoAnswerAreThatProblemToo() {
    bench.join(B, 1);
    bench.advanceWithAnswers(Duration.ofMinutes(1), B);
    bench.advance(SUSPECT_AFTER);
    for (int i = 0; i < 4; i++) {
      assertEquals(List.of(), bench.core.problems().all(), "smaller segments may still help");
      bench.advance(SECOND);
      bench.input((core, now) -> core.connector().redials().handleRedialed(now, B, true));
    }

    assertEquals("stalls", bench.core.problems().all().get(0).code());
  }

  private void stall(int connections, Duration after) {
    for (int i = 0; i < connections; i++) {
      bench.join(B, 1);
      bench.advanceWithAnswers(after, B);
      bench.advance(SUSPECT_AFTER.plus(SECOND));
      bench.disconnected(B);
    }
  }
}
