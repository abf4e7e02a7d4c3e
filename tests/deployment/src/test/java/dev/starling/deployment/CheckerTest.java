package dev.starling.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Each test changes a good history so that it breaks one rule. */
class CheckerTest {
  private static final String GOOD =
      """
      0 - begin 1 0.5
      1 - expect-leader i1 i2 i3
      2 i1 leads 10.1.app@a 1.5 2
      3 - rollout SURGE
      5 i1 leads 10.1.app@a 1.5 5
      6 i4 leads 11.4.app@d 5.1 6
      7 - settled
      8 - majority-lost
      8.9 i4 leads 11.4.app@d 5.1 8.9
      12 - operate i4 reset-voters
      13 - expect-leader i4 i7 i8
      14 i7 leads 12.7.app@g 13.5 14
      15 - end
      """;

  @Test
  void acceptsGoodHistoryAndMeasuresItsGap() {
    Verdict verdict = judge(GOOD);
    assertEquals(List.of(), verdict.violations());
    assertTrue(verdict.toString().contains("maximum 100 ms"), verdict.toString());
  }

  @Test
  void findsTwoLeadersAtOneInstant() {
    assertFinds("two leaders: i1", GOOD.replace(" 5.1 ", " 4.999999 "));
  }

  @Test
  void findsTwoProcessesThatLeadWithOneToken() {
    String twin = GOOD.replace("3 - rollout", "2.5 i9 leads 10.1.app@a 2.2 2.5\n3 - rollout");
    assertEquals(2, judge(twin).violations().size());
    assertTrue(judge(twin).violations().get(0).contains("two leaders"));
  }

  @Test
  void findsTokenThatFalls() {
    assertFinds("the token does not rise", GOOD.replace("12.7.app@g", "9.7.app@g"));
  }

  @Test
  void findsTermThatIsUsedAgain() {
    assertFinds("the token does not rise", GOOD.replace("12.7.app@g", "11.7.app@g"));
  }

  @Test
  void acceptsJobThatResumesWithItsToken() {
    String resumed = GOOD.replace("15 - end", "15 i7 leads 12.7.app@g 14.5 15\n15 - end");
    assertEquals(List.of(), judge(resumed).violations());
    assertFinds("the token does not rise", resumed.replace("15 i7", "15 i8"));
  }

  @Test
  void findsMajorityWithoutLeader() {
    assertFinds("no leader among i4 i7 i8", GOOD.replace("14 i7 leads", "14 i5 leads"));
  }

  @Test
  void findsLeaderThatOutlastsItsMajority() {
    assertFinds("without a majority: i4", GOOD.replace("8.9", "9.1"));
  }

  @Test
  void findsLeaderBeforeTheReset() {
    assertFinds("without a majority: i7", GOOD.replace("13.5", "11.5"));
  }

  @Test
  void findsLongGapInRollout() {
    assertFinds("no leader for 600 ms in SURGE", GOOD.replace(" 5.1 ", " 5.6 "));
  }

  @Test
  void findsRolloutThatEndsWithoutLeader() {
    assertFinds("no leader for 1000 ms", GOOD.replace("5.1 8.9", "5.1 6"));
  }

  @Test
  void findsStuckSwarm() {
    assertFinds("stuck: i8 is ready", GOOD.replace("- end", "- gave-up i8 is ready"));
  }

  @Test
  void refusesIncompleteHistory() {
    assertFinds("no end", GOOD.replace("15 - end\n", ""));
    assertFinds("no beginning", "");
  }

  static Verdict judge(String history) {
    return Checker.judge(history.lines().map(Event::parse).toList());
  }

  static void assertFinds(String violation, String history) {
    List<String> found = judge(history).violations();
    assertEquals(1, found.size(), found.toString());
    assertTrue(found.get(0).contains(violation), found.get(0));
  }
}
