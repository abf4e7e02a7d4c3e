package dev.starling.core.dial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.config.HealthConfig;
import dev.starling.core.dial.DialBudget.Need;
import dev.starling.core.monitor.Punctuality;
import dev.starling.core.port.Now;
import dev.starling.core.problem.Problems;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DialBudgetTest {
  private int knownNodes = 10;
  private long nanos = Long.MAX_VALUE - 1_000_000_000;
  private final DialBudget budget =
      new DialBudget(
          new Random(1),
          new Punctuality(HealthConfig.DEFAULT, new Problems(), node -> false),
          () -> knownNodes);

  private Now now() {
    return new Now(nanos, 0);
  }

  private double secondsUntilAdmitted(Need need) {
    long since = nanos;
    for (long wait = budget.admit(now(), "b", need);
        wait > 0;
        wait = budget.admit(now(), "b", need)) {
      nanos += wait;
    }
    return (nanos - since) / 1e9;
  }

  private int fill(Reason reason) {
    int dials = 0;
    while (budget.hasRoom(reason)) {
      budget.count(reason, 1);
      dials++;
    }
    return dials;
  }

  @Test
  void nothingWaitsOnLinksWithRoom() {
    for (Need need : Need.values()) {
      assertEquals(0, budget.admit(now(), "b", need));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "URGENT, 10, 0",
    "HOST, 10, 0",
    "CUT_OFF, 10, 3",
    "PATH, 10, 3",
    "MESH, 10, 30",
    "MESH, 100, 120",
    "MESH, 3, 0"
  })
  void dialsTakeTurnsOnASharedChannel(Need need, int nodes, double meanSeconds) {
    knownNodes = nodes;
    budget.handleLinks(true, true);
    double seconds = 0;
    for (int i = 0; i < 500; i++) {
      seconds += secondsUntilAdmitted(need);
    }
    assertEquals(meanSeconds, seconds / 500, meanSeconds / 10);
  }

  @Test
  void aDialThatMeetsNobodyGivesItsTurnBack() {
    budget.handleLinks(true, true);
    assertTrue(secondsUntilAdmitted(Need.MESH) > 0);
    budget.giveTurnBack("b");
    assertEquals(0, secondsUntilAdmitted(Need.MESH));
    budget.giveTurnBack("another");
    assertTrue(secondsUntilAdmitted(Need.MESH) > 0);
  }

  @ParameterizedTest
  @CsvSource({"URGENT, false", "CUT_OFF, false", "HOST, true", "PATH, true", "MESH, true"})
  void aJamHoldsDialsBackUntilThereIsRoom(Need need, boolean waits) {
    budget.handleJam(now());
    assertEquals(waits, budget.admit(now(), "b", need) > 0);
    budget.handleRoom();
    assertEquals(0, budget.admit(now(), "b", need));
  }

  @Test
  void theLongestGapIsGoneAfterSevenHalfLives() {
    for (int i = 0; i < 100; i++) {
      nanos += 5_000_000_000L;
      budget.handleJam(now());
    }
    nanos += 180_000_000_000L;
    assertTrue(budget.isBackingOff(now()));
    nanos += 30_000_000_000L;
    assertFalse(budget.isBackingOff(now()));
  }

  @Test
  void stalledHandshakesAreAJamOnlyWithTwoNodes() {
    budget.handleStalled(now(), "b");
    budget.handleStalled(now(), "b");
    assertFalse(budget.isBackingOff(now()));
    budget.handleStalled(now(), "c");
    assertTrue(budget.isBackingOff(now()));
  }

  @Test
  void hangingDialsLeaveRoomToResume() {
    assertEquals(28, fill(Reason.STRANGER));
    assertEquals(4, fill(Reason.MEMBER));
    assertEquals(8, fill(Reason.SILENT));
  }

  @Test
  void aCrowdHasOneDialForEachReasonExceptRequests() {
    budget.handleLinks(true, false);
    assertEquals(1, fill(Reason.SILENT));
    assertEquals(1, fill(Reason.INTERRUPTED));
    assertEquals(1, fill(Reason.LOST));
    assertEquals(31, fill(Reason.REQUESTED));
  }

  @Test
  void aStalledHandshakeIsForgottenWhenThereIsRoomOrAfterAMinute() {
    budget.handleStalled(now(), "b");
    budget.handleRoom();
    budget.handleStalled(now(), "c");
    assertFalse(budget.isBackingOff(now()));
    nanos += 60_000_000_000L;
    budget.handleStalled(now(), "d");
    assertFalse(budget.isBackingOff(now()));
  }

  @Test
  void signsOfAJamAtTheSameTimeCountAsOne() {
    for (int i = 0; i < 10; i++) {
      budget.handleJam(now());
    }
    nanos += 61_000_000_000L;
    assertFalse(budget.isBackingOff(now()));
  }
}
