package dev.starling.swarm.internal.messaging;

import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Priority;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AcknowledgementsTest {
  private final InboxBench bench = new InboxBench(false);
  private final List<Integer> confirmedDuringCall = new ArrayList<>();

  private void handleEachIn(Duration time) {
    bench.onMessage(number -> {
      bench.pass(time);
      confirmedDuringCall.add(bench.confirmed.size());
    });
  }

  @Test
  void eachMessageIsConfirmedWhileTheNextSlowHandlerRuns() {
    handleEachIn(ofMillis(20));
    bench.receive(4, Priority.CRITICAL);
    bench.run();
    assertEquals(List.of(0, 1, 2, 3), confirmedDuringCall);
    assertEquals(List.of(1L, 2L, 3L, 4L), bench.confirmed);
  }

  @Test
  void quickHandlersConfirmInBatches() {
    handleEachIn(Duration.ZERO);
    bench.receive(130, Priority.CRITICAL);
    assertEquals(bench.run(), bench.confirmed);
    assertEquals(List.of(0, 64, 128), confirmedDuringCall.stream().distinct().toList());
  }

  @Test
  void aConfirmationDoesNotWaitForAMessageOfALowerRank() {
    handleEachIn(Duration.ZERO);
    bench.receive(1, Priority.CRITICAL);
    bench.receive(1, Priority.NORMAL);
    bench.run();
    assertEquals(List.of(0, 1), confirmedDuringCall);
    assertEquals(List.of(1L), bench.confirmed);
  }

  @Test
  void eachRowOfArrivalsWakesTheHandlers() {
    handleEachIn(Duration.ZERO);
    for (int row = 1; row <= 2; row++) {
      List<Runnable> afterRow = new ArrayList<>();
      bench.inbox.add(bench.next(Priority.CRITICAL), afterRow::add);
      afterRow.forEach(Runnable::run);
      bench.run();
      assertEquals(row, bench.confirmed.size());
    }
  }
}
