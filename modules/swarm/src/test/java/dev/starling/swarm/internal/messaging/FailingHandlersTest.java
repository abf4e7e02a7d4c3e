package dev.starling.swarm.internal.messaging;

import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FailingHandlersTest {
  private final Set<Long> failing = new HashSet<>();

  private InboxBench bench(boolean redeliverOnFailure) {
    InboxBench bench = new InboxBench(redeliverOnFailure);
    bench.onMessage(number -> {
      if (failing.contains(number)) {
        throw new IllegalStateException("a failure that the test has ordered");
      }
    });
    return bench;
  }

  @Test
  void pausesDoubleAndStartAnewWithEachMessage() {
    InboxBench bench = bench(true);
    for (int round = 0; round < 2; round++) {
      long first = bench.receiveStored();
      long second = bench.receiveStored();
      failing.add(first);
      for (int millis : List.of(100, 200, 400)) {
        assertEquals(List.of(first), bench.run());
        bench.pass(ofMillis(millis - 1));
        assertEquals(List.of(), bench.run());
        bench.pass(ofMillis(1));
      }
      failing.clear();
      assertEquals(List.of(first, second), bench.run());
    }
    assertEquals(List.of("1 HANDLED", "2 HANDLED", "3 HANDLED", "4 HANDLED"), bench.verdicts);
    assertFalse(bench.calls.get(0).redelivered());
    assertTrue(bench.calls.get(1).redelivered());
    assertEquals(6, bench.inbox.failed());
  }

  @Test
  void aCancelEndsThePauseForLaterMessages() {
    InboxBench bench = bench(true);
    for (int round = 0; round < 2; round++) {
      long first = bench.receiveStored();
      long second = bench.receiveStored();
      failing.add(first);
      bench.run();
      bench.stored.withdraw(first);
      assertEquals(List.of(second), bench.run());
    }
    assertEquals(List.of("1 UNSURE", "2 HANDLED", "3 UNSURE", "4 HANDLED"), bench.verdicts);
  }

  @Test
  void aCancelDuringAFailingCallGetsItsVerdict() {
    InboxBench bench = bench(true);
    bench.onMessage(bench.stored::withdraw);
    failing.add(bench.receiveStored());
    bench.run();
    assertEquals(List.of("1 UNSURE"), bench.verdicts);
  }

  @Test
  void withoutRedeliveryAFailureConfirmsAndIsAProblem() {
    InboxBench bench = bench(false);
    failing.add(bench.receiveStored());
    bench.run();
    assertEquals(List.of("1 HANDLED"), bench.verdicts);
    assertEquals(List.of("handler-failed"), bench.problems());
  }

  @Test
  void aFailureDuringTheStopLeavesAStoredMessageToTheNextProcess() {
    InboxBench bench = bench(false);
    bench.onMessage(number -> bench.inbox.beginStop());
    failing.add(bench.receiveStored());
    bench.run();
    assertEquals(List.of(), bench.verdicts);
    assertEquals(List.of(), bench.problems());
  }
}
