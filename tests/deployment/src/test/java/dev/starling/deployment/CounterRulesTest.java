package dev.starling.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The second addition has an unknown outcome, so the third holder may read 1 or 2. */
class CounterRulesTest {
  private static final String HISTORY =
      """
      1 i1 adds 1.1.a 0
      1 i1 added 1.1.a
      2 i2 adds 1.3.b 1
      3 i3 adds 2.1.c READ
      """;

  @ParameterizedTest
  @CsvSource({"0, 1", "1, 0", "2, 0", "3, 1"})
  void findsAWrongSum(String read, int violations) {
    Verdict verdict = new Verdict();
    CounterRules.check(HISTORY.replace("READ", read).lines().map(Event::parse).toList(), verdict);
    assertEquals(violations, verdict.violations().size());
  }
}
