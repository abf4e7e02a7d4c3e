package dev.starling.core.time;

import static dev.starling.core.time.SwarmTime.Certainty.ASSUMED;
import static dev.starling.core.time.TimeBench.UNSET;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node keeps and forgets when peers come and go, and when clocks are set. */
class ChangingClocksTest {
  @Test
  void aLeafHasOneVoteHoweverOftenItReturns() {
    TimeBench base = TimeBench.ordinary(0);
    for (int visit = 0; visit < 3; visit++) {
      base.leavesTell("900");
      assertEquals(0, base.error());
      assertEquals(ASSUMED, base.certainty());
      base.disconnect("leaf0");
    }
  }

  @Test
  void aLeafOutOfRangeStillVotes() {
    TimeBench base = TimeBench.ordinary(0).leavesTell("900 900");
    base.disconnect("leaf1");
    base.leavesTell("900");
    assertEquals(900, base.error());
  }

  @Test
  void aTimeRestsOnLeavesOnlyWhileTheyAgree() {
    TimeBench base = TimeBench.ordinary(0);
    for (int round = 0; round < 2; round++) {
      base.leavesTell("900 900");
      assertTrue(base.time.restsOnLeaves(base.now()));
      base.leavesTell("500");
      assertFalse(base.time.restsOnLeaves(base.now()));
      assertEquals(ASSUMED, base.certainty());
    }
  }

  @Test
  void aTimeThatTheBaseHadItselfDoesNotRestOnLeaves() {
    TimeBench base = TimeBench.ordinary(0).nodesTell("0 0").leavesTell("0 0");
    base.disconnect("node0", "node1");
    base.setOwnClock(-900);
    assertFalse(base.time.restsOnLeaves(base.now()));
    base.leavesTell("900 900");
    assertTrue(base.time.restsOnLeaves(base.now()));
    base.setOwnClock(900);
    assertFalse(base.time.restsOnLeaves(base.now()));
  }

  @Test
  void anAssumedTimeEndsWithTheNodeThatToldIt() {
    TimeBench node = TimeBench.ordinary(UNSET);
    for (int error : List.of(900, 0)) {
      node.nodesTell(Integer.toString(error));
      assertEquals(error, node.error());
      assertEquals(ASSUMED, node.certainty());
      node.disconnect("node0");
      assertEquals(SwarmTime.Certainty.UNKNOWN, node.certainty());
    }
  }

  @Test
  void anAgreementOfUnsetClocksDoesNotConfirmTheFirstDate() {
    TimeBench node = TimeBench.ordinary(UNSET).nodesTell("unset unset");
    node.setOwnClock(0);
    assertEquals(ASSUMED, node.certainty());
    assertEquals(0, node.error());
  }

  @Test
  void aConfirmationEndsWhenNoClockSupportsIt() {
    TimeBench node = TimeBench.ordinary(0).nodesTell("0 0");
    node.setOwnClock(300);
    node.nodesTell("600");
    assertEquals(0, node.error());
    node.nodesTell("600 900");
    assertEquals(ASSUMED, node.certainty());
    assertEquals(600, node.error());
  }

  @ParameterizedTest
  @CsvSource({
    "0, 900, 900, ASSUMED",
    "0, -900, -900, ASSUMED",
    "0, 30, 30, CONFIRMED",
    "0, " + UNSET + ", 0, CONFIRMED",
    "0 0, 900, 0, CONFIRMED"
  })
  void aNodeThatIsCutOffFollowsItsClockUnlessTwoOthersHadConfirmedTheTime(
      String nodes, int setTo, int error, SwarmTime.Certainty certainty) {
    TimeBench node = TimeBench.ordinary(0).nodesTell(nodes);
    node.disconnect("node1");
    node.nodesTell("0");
    node.disconnect("node0");
    node.setOwnClock(setTo);
    assertEquals(certainty, node.certainty());
    assertEquals(error, node.error());
  }

  @Test
  void aLeafOutOfRangeFollowsItsClockOnlyForwardAndThenAwaitsABaseAgain() {
    TimeBench leaf = TimeBench.leaf(0);
    for (int told : List.of(0, 900)) {
      assertEquals(ASSUMED, leaf.certainty());
      leaf.nodesTell(Integer.toString(told));
      leaf.disconnect("node0");
      leaf.setOwnClock(told - 900);
      assertEquals(told, leaf.error());
      assertEquals(SwarmTime.Certainty.CONFIRMED, leaf.certainty());
      leaf.setOwnClock(told + 900);
      assertEquals(ASSUMED, leaf.certainty());
      assertEquals(told + 900, leaf.error());
    }
  }

  @Test
  void aLeafOutOfRangeDoesNotReturnToAClockThatWasOverruled() {
    TimeBench leaf = TimeBench.leaf(900).nodesTell("0");
    leaf.disconnect("node0");
    leaf.setOwnClock(901);
    assertEquals(0, leaf.error());
  }

  @Test
  void timeThatPassesIsNoStepOfTheClock() {
    TimeBench node = TimeBench.ordinary(10);
    node.setOwnClock(10);
    assertEquals(0, node.time.ownStepMillis(node.now()));
    node.setOwnClock(7);
    assertEquals(-3_000, node.time.ownStepMillis(node.now()));
  }

  @ParameterizedTest
  @CsvSource({"'', '',", "0 900, '',", "0 20, '', 20", "0, 900 900, 0", "unset, 900, 900"})
  void theDateOfTheOthersIsThatOfOrdinaryNodesOrElseOfLeaves(
      String nodes, String leaves, @Nullable Integer error) {
    TimeBench node = TimeBench.ordinary(-5_000).nodesTell(nodes).leavesTell(leaves);
    assertEquals(
        error == null ? OptionalLong.empty() : OptionalLong.of(node.clock(error)),
        node.time.othersMillis(node.now()));
  }
}
