package dev.starling.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each rule finds the fault that it is for. */
class CalmRulesTest {
  private static final String GOOD =
      """
      0 - calm
      1 i1 leads 1.1.a 1 1
      2 i1 owns 0 1.1.a 2
      2 i1 owns 1 1.1.a 2
      3 i1 owned 1 1.1.a 3
      4 i1 leads 1.1.a 1 4
      5 - signal TERM i1
      6 i1 owned 0 1.1.a 6
      7 i2 leads 2.2.b 7 7
      """;

  @ParameterizedTest
  @CsvSource({
    "calm, calm, ''",
    "4 i1 leads 1.1.a, 4 i1 leads 2.1.a, a needless term",
    "i1 owns 0, i2 owns 0, all shards lost"
  })
  void finds(String good, String bad, String violation) {
    Verdict verdict = new Verdict();
    CalmRules.check(GOOD.replace(good, bad).lines().map(Event::parse).toList(), verdict);
    assertEquals(
        violation.isEmpty() ? List.of() : List.of(violation),
        verdict.violations().stream().map(line -> line.split(": ", -1)[1]).toList());
  }
}
