package dev.starling.core.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.port.Now;
import dev.starling.core.problem.Problems;
import dev.starling.core.time.SwarmTime.Certainty;
import java.util.List;
import java.util.Scanner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clocks are given by their errors in days. One that is 900 days behind is unset. */
class SwarmTimeTest {
  private SwarmTime time = new SwarmTime(false);
  private Now now = new Now(0, clock(0));

  private static long clock(int days) {
    return 1_800_000_000_000L + days * 86_400_000L;
  }

  private void tell(boolean leaves, String clocks) {
    try (Scanner days = new Scanner(clocks)) {
      for (int i = 0; days.hasNext(); i++) {
        time.handleClock(
            now, (leaves ? "leaf" : "node") + i, leaves, clock(Integer.parseInt(days.next())));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "false, 0, '', '', 0, ASSUMED",
    "false, 0, 5, '', 0, ASSUMED",
    "false, 5, 0 0, '', 0, CONFIRMED",
    "false, 5, 0, 0, 0, CONFIRMED",
    "false, 0, '', -5 -5 -5, 0, ASSUMED",
    "false, 0, '', 5 6 7, 0, ASSUMED",
    "false, 0, 0, 5 5 5, 0, CONFIRMED",
    "false, -5, '', 0 0, 0, CONFIRMED",
    "false, 0, -900 -900, '', 0, ASSUMED",
    "false, -900, '', -5 0, 0, ASSUMED",
    "false, -900, -901 -902, '', -901, UNKNOWN",
    "true, 5, 0, '', 0, CONFIRMED",
    "true, 0, 0 5, '', 0, CONFIRMED",
    "true, 0, 5 0, '', 0, CONFIRMED",
    "true, 0, -900, '', 0, ASSUMED"
  })
  void choosesAmongClocks(
      boolean leaf, int own, String ordinary, String leaves, int chosen, Certainty certainty) {
    time = new SwarmTime(leaf);
    now = new Now(0, clock(own));
    tell(false, ordinary);
    tell(true, leaves);
    assertEquals(clock(chosen), time.millis(now));
    assertEquals(certainty, time.certainty(now));
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void visitorsThatHaveLeftDoNotAddUp(boolean leaves) {
    for (String node : List.of("a", "b", "c")) {
      time.handleClock(now, node, leaves, clock(5));
      assertEquals(clock(0), time.millis(now));
      time.handleDisconnected(now, node);
      time.handleLeft(now, node);
    }
  }

  @Test
  void aConfirmedTimeContinuesUntilPresentClocksAgreeOnAnother() {
    tell(false, "0 0");
    time.handleDisconnected(now, "node0");
    time.handleDisconnected(now, "node1");
    now = new Now(7_000_000, clock(5));
    assertEquals(clock(0) + 7, time.millis(now));
    tell(false, "5");
    assertEquals(clock(5), time.millis(now));
  }

  @ParameterizedTest
  @CsvSource({"3, 3", "-3, 0"})
  void leavesLetTheirBaseStepOnlyForward(int own, int chosen) {
    tell(true, "0 0");
    now = new Now(0, clock(own));
    assertEquals(clock(chosen), time.millis(now));
  }

  @Test
  void theTimeOfLeavesEndsWithTheirMajority() {
    tell(true, "5 5");
    time.handleDisconnected(now, "leaf0");
    assertEquals(clock(5), time.millisFor(now, true));
    time.handleLeft(now, "leaf0");
    assertEquals(clock(0), time.millisFor(now, true));
    tell(true, "5 5 0");
    assertEquals(clock(0), time.millisFor(now, true));
  }

  @Test
  void oneLateMessageDoesNotSetALeafBack() {
    time = new SwarmTime(true);
    tell(false, "0");
    tell(false, "-1");
    assertEquals(clock(0), time.millis(now));
    tell(false, "-1");
    assertEquals(clock(-1), time.millis(now));
  }

  @Test
  void manyLeavesDisplaceNoOrdinaryClock() {
    tell(false, "0");
    tell(true, "5 ".repeat(100));
    assertEquals(65, time.peerOffsetsMillis(now).size());
    assertEquals(clock(0), time.millis(now));
  }

  @ParameterizedTest
  @CsvSource({
    "false, the clock of leaf0 is 30 days behind this one",
    "true, the wall clock of this node is 30 days ahead of the time of node0"
  })
  void aProblemNamesTheClocksUntilTheyAgree(boolean leaf, String text) {
    time = new SwarmTime(leaf);
    Problems problems = new Problems();
    ClockProblems reports = new ClockProblems();
    tell(!leaf, "-30");
    reports.update(now, time, problems);
    assertEquals(1, problems.all().size());
    assertTrue(problems.all().toString().contains(text), problems.all().toString());
    tell(!leaf, "0");
    reports.update(now, time, problems);
    assertEquals(List.of(), problems.all());
  }
}
