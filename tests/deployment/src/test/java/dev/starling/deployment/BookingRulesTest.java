package dev.starling.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each rule finds the fault that it is for. */
class BookingRulesTest {
  private static final String GOOD =
      """
      0 - bookings 2
      1 - opening 0.5 200 i1 opera 2
      2 - recovered
      3 - rollout SURGE
      4 - booking 3.5 201 i1 acme/a opera 1 false 0 0
      5 - booking 4.5 201 i2 acme/a opera 1 true 0 0
      6 - booking 5.5 429 i2 acme/b opera 0 false 0 0
      7 - recovered
      8 - fault CRASH
      9 - booking 8.5 0 i2 acme/b opera 0 false 1 1
      10 - booking 9.5 409 i3 acme/b opera 0 false 1 1
      12 - booking 11.5 201 i3 acme/b opera 2 false 2 2
      13 - recovered peer:i2
      14 - rollout SURGE
      15 - booking 14.5 410 i3 acme/c opera 0 false 3 3
      16 - recovered peer:i2
      17 - closed opera acme/a acme/b
      """;

  private static List<String> violations(String history) {
    Verdict verdict = new Verdict();
    BookingRules.check(
        history.lines().map(Event::parse).sorted(Comparator.comparingLong(Event::micros)).toList(),
        verdict);
    return verdict.violations().stream().map(line -> line.split(": ", -1)[1]).toList();
  }

  private static void assertFound(String history, String... expected) {
    assertEquals(List.of(expected), violations(history));
  }

  @Test
  void aGoodHistoryPassesAndAnIdleOneDoesNot() {
    assertFound(GOOD);
    assertFound("0 - bookings 2", "nothing to judge");
    assertFound(GOOD.replace("6 - booking", "6 - other"), "nothing to judge");
  }

  @Test
  void aSeatThatIsSoldTwiceOrDoesNotExistIsFound() {
    assertFound(
        GOOD.replace("410 i3 acme/c opera 0", "201 i3 acme/c opera 2"),
        "a seat is sold twice",
        "a confirmed booking is missing");
    assertFound(GOOD.replace("i1 opera 2", "i1 opera 1"), "oversold");
  }

  @Test
  void aLostBookingOrShowIsFound() {
    String missing = "a confirmed booking is missing";
    assertFound(GOOD.replace("opera acme/a acme/b", "opera acme/a"), missing);
    assertFound(GOOD.replace("closed opera acme/a acme/b", "vanished opera"), missing, missing);
  }

  @Test
  void aRepeatThatBooksAgainIsFound() {
    assertFound(GOOD.replace("opera 1 true", "opera 2 true"), "another answer to a repeat");
    assertFound(
        GOOD + "15.6 - booking 15.5 201 i3 acme/a opera 1 false 3 3", "the answer was forgotten");
    assertFound(GOOD.replace("acme/a acme/b", "acme/a acme/b acme/b"), "a request has two seats");
    assertFound(
        GOOD.replace("acme/a acme/b", "acme/a acme/b acme/c"),
        "a seat without a confirmed booking");
  }

  @Test
  void aCallAboveTheLimitIsFoundUnlessItMayHaveCountedInAWindowWithRoom() {
    String third = GOOD + "15.6 - booking 5.5 410 i3 acme/d opera 0 false 0 ";
    assertFound(third + "0", "above the limit");
    assertFound(third + "1");
    assertFound(third + "1\n15.7 - booking 5.5 410 i3 acme/e opera 0 false 0 1", "above the limit");
    assertFound(third.replace("acme/d", "other/d") + "0");
  }

  @Test
  void aFailureOrProblemInACleanRolloutIsFound() {
    String fails = "a request fails without a fault";
    assertFound(GOOD + "6.5 - booking 6.1 503 i3 acme/b opera 0 false 0 0", fails);
    assertFound(GOOD + "14.5 - booking 14.1 0 i3 acme/c opera 0 false 3 3", fails);
    assertFound(GOOD + "14.5 - opening 14.1 500 i3 ballet 2", fails);
    assertFound(GOOD + "14.5 - booking 12.5 0 i3 acme/c opera 0 false 3 3");
    assertFound(
        GOOD.replace("16 - recovered", "16 - recovered peer:i3"), "a problem without a fault");
  }
}
