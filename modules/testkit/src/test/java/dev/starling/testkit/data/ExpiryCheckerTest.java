package dev.starling.testkit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Histories in which claim 0 wins, and claim 1 wins 10 s later, after that entry has expired. */
class ExpiryCheckerTest {
  private Duration now = Duration.ZERO;
  private final ExpiryChecker checker = new ExpiryChecker(() -> now);

  private ExpiryChecker.Call begin() {
    ExpiryChecker.Call call = checker.begin("x");
    checker.noteWrite(call.number);
    return call;
  }

  private void winAt(int seconds) {
    now = Duration.ofSeconds(seconds);
    ExpiryChecker.Call call = begin();
    call.succeed(call.number);
  }

  @Test
  void aCallThatBeginsAfterTheSecondWinMustNotBeToldOfTheFirst() {
    winAt(0);
    winAt(10);
    now = Duration.ofSeconds(11);
    begin().succeed(0);

    assertEquals(
        List.of("x belongs to 1 until PT15.9S, but claim 2 was told of 0 at PT11S"),
        checker.judge());
  }

  @Test
  void aCallThatOverlapsTheSecondWinMayBeToldOfTheFirst() {
    winAt(0);
    ExpiryChecker.Call slow = begin();
    winAt(10);
    now = Duration.ofSeconds(11);
    slow.succeed(0);

    assertEquals(List.of(), checker.judge());
  }
}
