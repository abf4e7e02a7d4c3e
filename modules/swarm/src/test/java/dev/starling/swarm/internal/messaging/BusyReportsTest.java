package dev.starling.swarm.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Problem;
import dev.starling.core.port.Now;
import dev.starling.core.problem.Problems;
import java.util.List;
import org.junit.jupiter.api.Test;

class BusyReportsTest {
  private final Problems problems = new Problems();
  private long nanos;
  private final BusyReports reports =
      new BusyReports(
          report -> report.accept(problems, new Now(nanos, 0)), waited -> {}, () -> nanos);

  private List<String> problemsAfter(int seconds, int callersEachSecond) {
    for (int second = 0; second < seconds; second++) {
      for (int i = 0; i < callersEachSecond; i++) {
        reports.callerTurnedAway();
      }
      nanos += 1_000_000_000;
      problems.advance(new Now(nanos, 0));
    }
    return problems.all().stream().map(Problem::code).toList();
  }

  @Test
  void aRushIsOnlyCountedAndOneThatLastsIsAProblemUntilItEnds() {
    for (int round = 1; round <= 2; round++) {
      assertEquals(List.of(), problemsAfter(25, 100));
      assertEquals(List.of("busy"), problemsAfter(10, 100));
      assertEquals(List.of(), problemsAfter(120, 0));
      assertEquals(round * 3_500L, reports.turnedAwayCallers());
    }
  }
}
