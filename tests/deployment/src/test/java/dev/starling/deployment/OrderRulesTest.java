package dev.starling.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Each rule finds the fault that it is for. */
class OrderRulesTest {
  private static final String GOOD =
      """
      0 - services
      1 - price 7 250 i4
      2 i5 stale
      3 - shipped 1 0011
      3 - shipped 2 0012
      """;

  private static List<String> violations(String history) {
    Verdict verdict = new Verdict();
    OrderRules.check(history.lines().map(Event::parse).toList(), verdict);
    return verdict.violations().stream().map(line -> line.split(": ", -1)[1]).toList();
  }

  @Test
  void aSecondShipmentAStalePriceAndAnIdleServiceAreFound() {
    assertEquals(List.of(), violations(GOOD));
    assertEquals(List.of("shipped twice"), violations(GOOD + "3 - shipped 1 0013"));
    assertEquals(List.of("stale cache"), violations(GOOD + "4 i6 stale 7:0/250"));
    assertEquals(List.of("nothing to judge"), violations(GOOD.replace("shipped", "other")));
  }
}
